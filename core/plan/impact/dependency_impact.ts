/** Compares the accounts, servers, fronts, floating addresses and secrets that services use. */
import { upperFirst } from "../../base/mod.ts";
import {
  type Consequence,
  describeService,
  formatNames,
  isChangedService,
  type Viewpoint,
  visibleName,
} from "./entries.ts";
import type { Facts, Need, Provision } from "./facts.ts";
import { isAdmitted } from "./subnet_lists.ts";

type Provisions = ReadonlyMap<string, Provision>;
type Effect = Pick<Consequence, "level" | "message"> & Partial<Pick<Consequence, "kind">>;

/** An address in each of podman's default ranges. */
const containerAddresses = ["10.88.0.2", "10.89.0.2"];

const confirmFix = "To make the change anyway, repeat the command with --confirm";

export function dependencyImpact(
  before: Facts,
  after: Facts,
  needs: readonly Need[],
  viewpoint: Viewpoint,
): Consequence[] {
  const [old, next] = [before, after].map(indexProvisions);
  return needs.flatMap((need): Consequence[] => {
    const effect = effectOn(need, old, next, viewpoint);
    if (effect === undefined) return [];
    const client = need.client && visibleName(need.client, viewpoint);
    const { account, kind, node } = need;
    const entry = { kind, ...effect, ...(client && { client }), ...(node && { node }) };
    if (effect.level === "warning") return [entry];
    if (need.client && isChangedService(need.client, viewpoint)) {
      return [{ ...entry, level: "warning" }];
    }
    return [{ ...entry, ...(account && { account }), ...problemOf(need, viewpoint) }];
  });
}

/** Of several provisions with one key, such as the replicas of a front, a working one counts. */
function indexProvisions({ provisions }: Facts): Provisions {
  const isPaused = ({ pause }: Provision): number => Number(pause !== undefined);
  const sorted = provisions.toSorted((a, b) => isPaused(b) - isPaused(a));
  return new Map(sorted.map((each) => [each.key, each]));
}

function effectOn(
  need: Need,
  before: Provisions,
  after: Provisions,
  viewpoint: Viewpoint,
): Effect | undefined {
  const pairs = need.keys.filter((key) => before.has(key))
    .map((key) => ({ old: before.get(key)!, next: after.get(key) }));
  const client = need.client ? upperFirst(describeService(need.client, viewpoint)) : "";
  const object = describeNeed(need, viewpoint);
  if (pairs.some(({ next }) => next === undefined)) {
    const message = `${client} loses ${object}`;
    return need.replacement === undefined
      ? { level: "harm", message }
      : { level: "warning", message: `${message}, which ${need.replacement} replaces` };
  }
  const blocked = need.sources?.find((source) =>
    pairs.some(({ old, next }) => admits(old, source) && !admits(next!, source))
  );
  if (blocked) {
    const why = `whose port no longer admits ${
      blocked.isContainer ? "containers on " : ""
    }host "${blocked.host}"`;
    return { level: "harm", message: `${client} loses ${object}, ${why}` };
  }
  const pause = pairs.find(({ old, next }) => !old.pause && next!.pause)?.next?.pause;
  if (pause) return { level: "warning", message: `${client} depends on ${object}, which ${pause}` };
  if (pairs.every(({ old, next }) => old.value === next!.value)) return undefined;
  if (need.copiesUrl) {
    const message =
      `${client} keeps the old URL of ${object} until its next deploy, and may fail with it`;
    return { level: "warning", message };
  }
  if (need.kind === "account") {
    return { level: "harm", message: `${client} loses ${object}, whose password changes` };
  }
  if (need.kind === "secret") {
    const message = need.client
      ? `${client} uses ${object}, whose value changes`
      : `The value of ${object} is replaced`;
    return { level: "harm", message };
  }
  if (!need.readsAddress) return undefined;
  const message = `${client} restarts, because the address of ${object} changes`;
  return { level: "warning", kind: "restart", message };
}

/** A client with an unknown address counts as admitted. */
function admits(
  { firewall }: Provision,
  { address, host, isContainer }: Required<Need>["sources"][number],
): boolean {
  if (firewall === undefined) return true;
  const { hosts, openTo } = firewall;
  if (openTo.some((each) => ["all", "cluster", "connections"].includes(each))) return true;
  if (!hosts.includes(host)) return address === undefined || isAdmitted(address, openTo);
  // A container on the port's own host connects from its own address.
  return !isContainer || containerAddresses.some((each) => isAdmitted(each, openTo));
}

function describeNeed(need: Need, viewpoint: Viewpoint): string {
  const { account, client, kind, name, node, plugin, sites = [] } = need;
  const isVisible = client !== undefined && visibleName(client, viewpoint) !== undefined;
  const ofSites = isVisible ? formatNames(sites) : "its sites";
  const texts: Readonly<Record<Need["kind"], string>> = {
    account: `the account "${account}"`,
    server: plugin
      ? `the plugin "${plugin.name}" on host "${plugin.host}"`
      : `the server "${node}"`,
    front: `the last front for ${ofSites}`,
    address: `the floating address ${name} for ${ofSites}`,
    secret: `the secret "${name}"`,
  };
  return texts[kind];
}

function problemOf(need: Need, viewpoint: Viewpoint): Pick<Consequence, "code" | "problem"> {
  if (need.kind === "secret") {
    return {
      code: "PLAN_SECRET_REPLACED",
      problem: {
        what: `The deploy would replace the value of the secret "${need.name}"`,
        why: need.client
          ? `The secret is also read by ${describeService(need.client, viewpoint)}`
          : need.why,
        fix: "To keep the stored value, use the same value in your files. " +
          "To replace it, repeat the command with --confirm",
      },
    };
  }
  const first = need.kind === "front"
    ? "Check the name of the service, or deploy another front first"
    : need.kind === "address"
    ? `To keep the floating address, keep the input "address" of the front`
    : "Check the name and the inputs of the service, or first change or delete its clients";
  return { code: "AGENT_SERVICE_USED", problem: { fix: `${first}\n${confirmFix}` } };
}

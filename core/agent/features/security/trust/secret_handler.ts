import {
  defaultNamespace,
  fail,
  isDnsLabel,
  message,
  nearest,
  ProblemError,
  suggest,
} from "../../../../base/mod.ts";
import type { ImpactEntry } from "../../../../plan/mod.ts";
import {
  changeDocument,
  isConflict,
  type SecretRef,
  type SecretSpec,
} from "../../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { outdatedInstances, runningReaders } from "../../../services/state/outdated_secrets.ts";
import { secretImpact } from "../secret_facts.ts";
import { type HostKeys, HostSeals, reachOf } from "./host_seals.ts";
import type { HostTrust } from "./host_trust.ts";
import type { SecretRequest, SecretView } from "./views.ts";
import type { SecretChange } from "../../../engine/deploy_hooks.ts";

/** A secret's new value. `service` is set if the value comes from a deploy of that service. */
export type NewSecret =
  & SecretRequest
  & Pick<SecretSpec, "service">
  & Pick<SecretChange, "unaffected" | "valueId">;

/** Handles secrets. Each secret is in shared storage, encrypted for the hosts that may read it. */
export class SecretHandler {
  readonly #context: AgentContext;
  readonly #seals: HostSeals;

  constructor(context: AgentContext, trust: HostTrust) {
    this.#context = context;
    this.#seals = new HostSeals(context, trust);
  }

  async set(ref: SecretRef, request: NewSecret, by: string): Promise<SecretView> {
    const { base64, service } = request;
    checkName(ref);
    const hosts = await this.#context.store.hosts();
    for (const host of request.only ?? []) {
      if (hosts.includes(host)) continue;
      const close = nearest(host, hosts);
      fail("AGENT_HOST_UNKNOWN", {
        what: `Cannot encrypt the secret "${ref.name}" for "${host}": there is no such host`,
        fix: close ? `Did you mean "${close}"?` : message("List the hosts: ", suggest("host list")),
      });
    }
    const value = Uint8Array.fromBase64(base64);
    const at = formatRfc3339(this.#context.clock.nowMs());
    let impact: readonly ImpactEntry[] = [];
    const written = await changeDocument(
      this.#context.store.secret(ref),
      async (before, generation) => {
        const isSame = await this.#hasValue(ref, before, base64);
        // A deploy has computed its own impact.
        const isReplaced = before !== undefined && !isSame && service === undefined;
        impact = isReplaced ? await secretImpact(this.#context.store, ref, "replaced") : [];
        const readers = isSame
          ? before?.readers
          : await runningReaders(ref, this.#context.store, request);
        // A deploy cannot list hosts, so it keeps the restriction.
        const only = service === undefined ? request.only : before?.only;
        const newId = service === undefined ? generation : request.valueId;
        const valueId = isSame ? before?.valueId : newId;
        return {
          ...await this.#seals.seal(nameOf(ref), value, only),
          ...(valueId !== undefined && { valueId }),
          ...(only && { only }),
          at,
          by,
          ...(isSame && before && { unchangedSince: before.unchangedSince ?? before.at }),
          ...(service !== undefined && { service }),
          ...(readers && Object.keys(readers).length > 0 && { readers }),
        };
      },
    );
    const warnings = impact.map(({ code: _, ...each }) => ({ ...each, level: "warning" as const }));
    const view = await this.#view(ref, written!.spec, written!.generation);
    return { ...view, ...(warnings.length > 0 && { impact: warnings }) };
  }

  /** Whether a secret already has this value. Returns false if this host cannot decrypt the secret. */
  async #hasValue(ref: SecretRef, spec: SecretSpec | undefined, base64: string): Promise<boolean> {
    try {
      return spec !== undefined &&
        (await this.#seals.open(nameOf(ref), spec)).toBase64() === base64;
    } catch (error) {
      if (error instanceof ProblemError) return false;
      throw error;
    }
  }

  async #view(ref: SecretRef, spec: SecretSpec, generation: number): Promise<SecretView> {
    const { at, by, to } = spec;
    const outdated = await outdatedInstances(ref, spec, this.#context.store);
    const hosts = Object.keys(to).sort();
    return { ...ref, generation, at, by, hosts, ...(outdated.length > 0 && { outdated }) };
  }

  async list(namespace?: string): Promise<SecretView[]> {
    const views: SecretView[] = [];
    for (const ref of await this.#context.store.secrets(namespace)) {
      const latest = await this.#context.store.secret(ref).listed();
      if (latest) views.push(await this.#view(ref, latest.spec, latest.generation));
    }
    return views;
  }

  /** Deletes a secret, unless a service or an alert receiver still needs it. */
  async remove(ref: SecretRef): Promise<void> {
    await this.#latest(ref);
    const impact = await secretImpact(this.#context.store, ref, "removed");
    const users = impact.map(({ client, message }) => client ? `"${client}"` : message);
    if (users.length > 0) {
      fail("TRUST_SECRET_IN_USE", {
        what: `Cannot remove the secret "${nameOf(ref)}"`,
        why: `It is read by ${users.join(", ")}`,
        fix: "Delete these services, or deploy them without it; to replace its value, set it again",
      });
    }
    const receiver = await this.#receiverUsing(ref);
    if (receiver !== undefined) {
      fail("TRUST_SECRET_IN_USE", {
        what: `Cannot remove the secret "${nameOf(ref)}"`,
        why: `The alert receiver "${receiver}" needs it to send alerts`,
        fix: message("Remove the receiver first: ", suggest(`alert remove ${receiver}`)),
      });
    }
    await this.#context.store.removeSecret(ref);
  }

  /** Decrypts a secret on this host: its newest generation, or the generation `earlier`. */
  async open(
    ref: SecretRef,
    earlier?: number,
  ): Promise<{ readonly value: Uint8Array; readonly generation: number }> {
    const { spec, generation } = earlier === undefined
      ? await this.#latest(ref)
      : await this.#context.store.secret(ref).at(earlier) ??
        fail("TRUST_SECRET_UNKNOWN", {
          what: `Generation ${earlier} of the secret "${nameOf(ref)}" is no longer stored`,
          fix: "Set the value again",
        });
    return { value: await this.#seals.open(nameOf(ref), spec), generation };
  }

  /** Re-encrypts secrets for hosts that have joined or have a new key. A damaged secret does not block the others. */
  async resealForNewHosts(): Promise<void> {
    const { store, logger } = this.#context;
    const refs = await store.secrets();
    const keys = refs.length > 0 ? await this.#seals.keys() : {};
    for (const ref of refs) {
      try {
        await this.#reseal(ref, keys);
      } catch (error) {
        if (isConflict(error)) continue;
        const { code, what, why } = error instanceof ProblemError ? error.problem : {};
        if (!code?.startsWith("TRUST_")) throw error;
        logger.log("warning", `${what}: it cannot be re-encrypted for a new host`, { why });
      }
    }
  }

  async #reseal(ref: SecretRef, keys: HostKeys): Promise<void> {
    const { store, host } = this.#context;
    const latest = await store.secret(ref).listed();
    if (!latest || latest.spec.to[host] === undefined) return;
    if (reachOf(latest.spec, keys, latest.spec.only) === "all") return;
    const { value } = await this.open(ref);
    const spec = {
      ...latest.spec,
      ...await this.#seals.seal(nameOf(ref), value, latest.spec.only),
    };
    await store.secret(ref).write(spec, latest.generation);
  }

  async #receiverUsing({ namespace, name }: SecretRef): Promise<string | undefined> {
    if (namespace !== defaultNamespace) return undefined;
    const document = await this.#context.store.maintenance.receivers().newest();
    return document?.spec.receivers
      .find(({ webhookSecret, tokenSecret }) => webhookSecret === name || tokenSecret === name)
      ?.name;
  }

  async #latest(ref: SecretRef) {
    checkName(ref);
    // A listing may be stale on NFS, and a restart right after `secret set` must get the new value.
    const latest = await this.#context.store.secret(ref).newest();
    if (latest) return latest;
    const names = (await this.#context.store.secrets(ref.namespace)).map(({ name }) => name);
    const close = nearest(ref.name, names);
    return fail("TRUST_SECRET_UNKNOWN", {
      what: `There is no secret "${nameOf(ref)}"`,
      fix: close ? `Did you mean "${close}"?` : message(
        "Set it: ",
        suggest(`secret set ${ref.name} --namespace ${ref.namespace} --file FILE`),
      ),
    });
  }
}

/** Returns the name that a secret's ciphertext is bound to. */
function nameOf({ namespace, name }: SecretRef): string {
  return `${namespace}/${name}`;
}

function checkName(ref: SecretRef): void {
  if (isDnsLabel(ref.name) && isDnsLabel(ref.namespace)) return;
  fail("AGENT_NAME_INVALID", {
    what: `Invalid secret name "${nameOf(ref)}"`,
    why: "A name is lower-case letters, digits and dashes, at most 63",
    fix: "Choose another name",
  });
}

import { request } from "../api/request.ts";
import type { DeployAnswer, PlanView, SavedPlan, ServiceRef } from "../api/types.ts";
import { command } from "../format/text.ts";
import { formatServiceRef } from "../../../core/base/mod.ts";

/** A change that the user requests. It is first planned, and then applied exactly as planned. */
export interface Operation {
  /** Identifies the operation and its parameters. A new key triggers a new plan request. */
  readonly key: string;
  /** The equivalent CLI commands. */
  readonly commands: readonly string[];
  /** The label of the apply button if the plan has no steps. */
  readonly label: string;
  /** Set if the operation has no plan. The panel then describes the effect in another way. */
  readonly isUnplanned?: true;
  plan(signal: AbortSignal): Promise<readonly PlanView[]>;
  /** Applies exactly the plans that were displayed. The agent rejects stale plans. */
  apply(plans: readonly PlanView[]): Promise<readonly Rollout[]>;
}

/** A service generation that the hosts are rolling out. */
export interface Rollout {
  readonly ref: ServiceRef;
  readonly generation: number;
}

export interface ServiceUpdate {
  readonly inputs?: Readonly<Record<string, string>>;
  readonly scale?: Readonly<Record<string, number>>;
}

export function serviceApiUrl({ namespace, service }: ServiceRef, more = ""): string {
  return `/v1/service/${encodeURIComponent(namespace)}/${encodeURIComponent(service)}${more}`;
}

/** Changes a service's inputs or replica counts. The displayed command omits the values of `secretInputs`. */
export function updateOperation(
  ref: ServiceRef,
  update: ServiceUpdate,
  secretInputs: readonly string[] = [],
): Operation {
  const name = formatServiceRef(ref);
  const inputs = Object.entries(update.inputs ?? {});
  const scale = Object.entries(update.scale ?? {});
  return {
    key: JSON.stringify([ref, update]),
    label: `Change ${name}`,
    commands: [
      ...inputs.length > 0
        ? [command(
          "service",
          "deploy",
          name,
          ...inputs.flatMap(([key, value]) => [
            "--input",
            `${key}=${secretInputs.includes(key) ? "VALUE" : value}`,
          ]),
        )]
        : [],
      ...scale.length > 0
        ? [command("service", "scale", name, ...scale.map(([node, count]) => `${node}=${count}`))]
        : [],
    ],
    async plan(signal) {
      return [
        await request<PlanView>(serviceApiUrl(ref, "/plan"), {
          method: "POST",
          body: update,
          signal,
        }),
      ];
    },
    async apply([{ saved }]) {
      return rolloutsOf(
        ref,
        await request(serviceApiUrl(ref), { method: "PUT", body: { plan: saved } }),
      );
    },
  };
}

/** Restarts, stops or starts the given instances, or all instances of the service if `instances` is omitted. */
export function lifecycleOperation(
  verb: "restart" | "stop" | "start",
  ref: ServiceRef,
  instances?: readonly string[],
): Operation {
  const name = formatServiceRef(ref);
  return dryRunOperation(ref, {
    verb: `${verb[0].toUpperCase()}${verb.slice(1)} ${instances ? instances.join(", ") : name}`,
    commands: [command("service", verb, name, ...instances ?? [])],
    address: serviceApiUrl(ref, `/${verb}`),
    body: instances ? { instances } : {},
  });
}

/** Rolls a service back to generation `to`. */
export function rollbackOperation(ref: ServiceRef, to: number): Operation {
  const name = formatServiceRef(ref);
  return dryRunOperation(ref, {
    verb: `Roll back to generation ${to}`,
    commands: [command("service", "rollback", name, "--to", String(to))],
    address: serviceApiUrl(ref, "/rollback"),
    body: { to },
  });
}

/** Deletes a service. The service's data is set aside, not deleted. */
export function deleteOperation(ref: ServiceRef): Operation {
  const name = formatServiceRef(ref);
  const send = (query: Readonly<Record<string, string>>, signal?: AbortSignal) =>
    request<DeployAnswer>(`${serviceApiUrl(ref)}?${new URLSearchParams(query)}`, {
      method: "DELETE",
      ...(signal && { signal }),
    });
  return {
    key: `delete ${name}`,
    label: `Delete ${name}`,
    commands: [command("service", "delete", name)],
    async plan(signal) {
      return plansOf(await send({ dryRun: "true" }, signal));
    },
    async apply([plan]) {
      return rolloutsOf(ref, await send(plan ? { plan: JSON.stringify(plan.saved) } : {}));
    },
  };
}

export interface HostUpdate {
  readonly cordoned?: boolean;
  readonly drained?: boolean;
}

/** Cordons, uncordons or drains a host. */
export function hostOperation(host: string, verb: string, change: HostUpdate): Operation {
  const address = `/v1/host/${encodeURIComponent(host)}/wanted`;
  const send = (more: object, signal?: AbortSignal) =>
    request<HostResponse>(address, {
      method: "PUT",
      body: { ...change, ...more },
      ...(signal && { signal }),
    });
  return {
    key: JSON.stringify([host, change]),
    label: `${verb[0].toUpperCase()}${verb.slice(1)} ${host}`,
    commands: [command("host", verb, host)],
    async plan(signal) {
      return (await send({ dryRun: true }, signal)).plans ?? [];
    },
    async apply(plans) {
      const { services } = await send({ plans: plans.map(({ saved }) => saved) });
      return services.filter(({ changed }) => changed);
    },
  };
}

interface HostResponse {
  readonly plans?: readonly PlanView[];
  readonly services: readonly (Rollout & { readonly changed: boolean })[];
}

/** Marks a host as lost. There is no plan, because the host is unreachable. */
export function markLostOperation(host: string): Operation {
  return {
    key: `lost ${host}`,
    label: `Mark ${host} as lost`,
    commands: [command("host", "lost", host, "--confirm")],
    isUnplanned: true,
    plan: () => Promise.resolve([]),
    async apply() {
      const address = `/v1/host/${encodeURIComponent(host)}/lost`;
      const { services } = await request<HostResponse>(address, { method: "POST" });
      return services.filter(({ changed }) => changed);
    },
  };
}

/** Combines several operations into a single operation. They are planned concurrently and applied sequentially. */
export function combineOperations(verb: string, operations: readonly Operation[]): Operation {
  let counts: readonly number[] = [];
  return {
    key: operations.map(({ key }) => key).join("\n"),
    label: verb,
    commands: operations.flatMap(({ commands }) => commands),
    async plan(signal) {
      const plans = await Promise.all(operations.map((each) => each.plan(signal)));
      counts = plans.map(({ length }) => length);
      return plans.flat();
    },
    async apply(plans) {
      const all: Rollout[] = [];
      let from = 0;
      for (const [at, operation] of operations.entries()) {
        all.push(...await operation.apply(plans.slice(from, from += counts[at])));
      }
      return all;
    },
  };
}

/** Builds an operation for an endpoint that returns a plan for `dryRun`, and applies that plan in a second request. */
function dryRunOperation(ref: ServiceRef, operation: {
  readonly verb: string;
  readonly commands: readonly string[];
  readonly address: string;
  readonly body: object;
}): Operation {
  const { verb, commands, address } = operation;
  const send = (more: { dryRun: true } | { plan?: SavedPlan }, signal?: AbortSignal) =>
    request<DeployAnswer>(address, {
      method: "POST",
      body: { ...operation.body, ...more },
      ...(signal && { signal }),
    });
  return {
    key: JSON.stringify([address, operation.body]),
    label: verb,
    commands,
    async plan(signal) {
      return plansOf(await send({ dryRun: true }, signal));
    },
    async apply([plan]) {
      return rolloutsOf(ref, await send(plan ? { plan: plan.saved } : {}));
    },
  };
}

function plansOf({ plan }: DeployAnswer): readonly PlanView[] {
  return plan ? [plan] : [];
}

function rolloutsOf(ref: ServiceRef, { generation, changed }: DeployAnswer): readonly Rollout[] {
  return changed ? [{ ref, generation }] : [];
}

import { didYouMean, fail, formatServiceRef, message, suggest } from "../../../../base/mod.ts";
import { type Instance, partsOfInstanceId } from "../../../../plan/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { refuseSubstituted } from "../../../services/state/named_instances.ts";

/** The service or instance that `why` explains. */
export type Subject =
  | { readonly kind: "service"; readonly state: ServiceState }
  | { readonly kind: "instance"; readonly state: ServiceState; readonly instance: Instance };

/**
 * Resolves a name to a service (`shop`), an instance (`shop/web-0`, or `web-0` if unique), or a node's first instance
 * (`shop/web`).
 */
export function findSubject(name: string, states: readonly ServiceState[]): Subject {
  const slash = name.indexOf("/");
  const service = states.find(({ ref }) => ref.service === name);
  if (slash < 0 && service) return { kind: "service", state: service };
  const wanted = slash < 0 ? name : name.slice(slash + 1);
  const within = slash < 0
    ? states
    : states.filter(({ ref }) => ref.service === name.slice(0, slash));
  const found = within.flatMap((state) =>
    state.instances.filter((each) =>
      each.id === wanted || partsOfInstanceId(each.id).node === wanted
    )
      .map((instance): Subject => ({ kind: "instance", state, instance }))
  );
  const services = new Set(found.map(({ state }) => state.ref.service));
  if (services.size > 1) {
    fail("AGENT_NAME_AMBIGUOUS", {
      what: `The name "${name}" is ambiguous`,
      why: `Services ${
        [...services].map((each) => `"${each}"`).join(", ")
      } each have an instance or node with this name`,
      fix: message(
        "Include the service's name: ",
        suggest(`why ${formatServiceRef(found[0].state.ref)}/${name}`),
      ),
    });
  }
  // Prefer the current instance to a previous instance that awaits removal on another host.
  const [first] = found;
  if (first) {
    return found.find((each) => each.kind === "instance" && each.instance.want !== "absent") ??
      first;
  }
  for (const state of within) {
    refuseSubstituted("AGENT_INSTANCE_UNKNOWN", state, wanted, state.instances.map(({ id }) => id));
  }
  const names = states.flatMap(({ ref, instances }) => [
    ref.service,
    ...instances.map(({ id }) => `${ref.service}/${id}`),
  ]);
  const lists = name.includes(".")
    ? message("For the names of connections see: ", suggest("connection list -o wide"))
    : message("See: ", suggest("service list"), ", ", suggest("instance list"));
  fail("AGENT_INSTANCE_UNKNOWN", {
    what: `There is no service or instance "${name}"`,
    fix: didYouMean(name, names) ?? lists,
  });
}

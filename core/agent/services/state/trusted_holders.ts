import type { IssuedSpec } from "../../../store/mod.ts";
import { isChanging } from "./open_ports.ts";
import type { ServiceState } from "./service_state.ts";
import { trustedEndsOf } from "./trusted_ends.ts";

/** Whether the one to whom a certificate was issued still connects: `leaving` is about to stop, and may do so until then. */
export type Holding = "there" | "leaving" | "gone";

/**
 * Returns whether a certificate is still of use to its holder.
 *
 * @param state The service that the holder is of; nothing where that is gone.
 * @param to The node that the certificate is for.
 */
export function holdingOf(
  state: ServiceState | undefined,
  { connection, host }: IssuedSpec,
  to: { readonly service: string; readonly node: string },
): Holding {
  if (state?.graph === undefined) return "gone";
  const { clout } = state.graph.spec;
  const source = state.instances.find((each) => {
    const vertex = clout.vertexes.get(each.vertex);
    return vertex !== undefined && each.host === host && each.want !== "absent" &&
      trustedEndsOf({ clout, service: state.ref.service }, vertex).some((end) =>
        end.side === "source" && `${each.id}.${end.folder}` === connection &&
        end.target.service === to.service && end.target.node === to.node
      );
  });
  if (source) return "there";
  // Until its host has made the change, the program may run as before. One whose host is down is replaced by another.
  return isChanging(state, host) ? "leaving" : "gone";
}

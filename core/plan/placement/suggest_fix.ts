import {
  asSentence,
  joinMessages,
  type Message,
  message,
  policySetting,
  setting,
  suggest,
  theTemplate,
} from "../../base/mod.ts";
import type { HostInventory } from "./inventory.ts";
import type { Lack } from "./reason.ts";

/**
 * A suggested fix. A lower `rank` means less effort. Within a rank, a lower `close` means that the host is closer to
 * fitting.
 */
interface Fix {
  readonly rank: number;
  readonly close?: number;
  readonly text: Message;
}

const fixesMax = 2;
const join = message(
  suggest("cluster token create"),
  ", then ",
  suggest("join TOKEN", "host"),
  " there",
);

/** Suggests how to make instances placeable. The easiest fix comes first, for the host that is closest to fitting. */
export function suggestFix(
  reasons: readonly { readonly host: { readonly host: HostInventory }; readonly lack: Lack }[],
): Message {
  const names = reasons.map(({ host: { host } }) => host.name ?? host.id);
  const alive = reasons.filter(({ lack }) => lack.kind !== "away").map(({ host: { host } }) =>
    host.id
  );
  // Suggest fixes for hosts that are excluded by name or by data only if there are no other hosts.
  // A new host is no fix if a policy names the allowed hosts.
  const isPinned = reasons.some(({ lack }) => lack.kind === "name");
  const useful = reasons.filter(({ lack }) => !isPinned || fixOf(lack, "", names) !== addHost);
  const fixable = useful.filter(({ lack }) => lack.kind !== "name" && lack.kind !== "data");
  const fixes = (fixable.length > 0 ? fixable : useful).map(({ host: { host }, lack }) =>
    lack.kind === "data" && alive.includes(lack.on)
      ? moveDataTogether
      : fixOf(lack, host.name ?? host.id, names)
  );
  const ranked = Map.groupBy(fixes, ({ rank }) => rank);
  const best = [...ranked].sort(([a], [b]) => a - b).slice(0, fixesMax).map(([, of]) =>
    of.reduce((nearest, each) => (each.close ?? 0) < (nearest.close ?? 0) ? each : nearest).text
  );
  return asSentence(best.length > 0 ? joinMessages(best, ", or ") : addHost.text);
}

function fixOf(lack: Lack, host: string, hosts: readonly string[]): Fix {
  switch (lack.kind) {
    case "closed":
      return lack.fits
        ? {
          rank: 0,
          text: message(`uncordon host "${host}" (`, suggest(`host uncordon ${host}`), ")"),
        }
        : addHost;
    case "away":
      return fixForLiveness(lack.liveness, host);
    case "label": {
      const command = suggest(`host label ${host} ${lack.label}=${lack.value ?? "VALUE"}`);
      return {
        rank: 2,
        text: message("label a host for ", policySetting(lack.policy), " (", command, ")"),
      };
    }
    case "version":
      return {
        rank: 3,
        text: message("run ", suggest("install", "host"), ` on host "${host}" with this version`),
      };
    case "folder":
    case "package":
      return { rank: 3, text: lack.fix };
    case "overlay":
    case "requirement":
      return { rank: 3, text: message(lack.fix, ` on host "${host}"`) };
    case "command":
      return { rank: 3, text: `install "${lack.command}" on host "${host}"` };
    case "path":
      return {
        rank: 3,
        text: message(`write "${lack.path}" for "${lack.command}" in `, theTemplate),
      };
    case "claim":
      return {
        rank: 4,
        text: message(`free ${lack.what} on host "${host}", or change it in `, theTemplate),
      };
    case "foreign":
      if (lack.unit !== undefined) {
        return {
          rank: 4,
          text: message(
            `adopt the running program that holds ${lack.what} (on host "${host}": `,
            suggest(`adopt ${lack.unit}`, "host"),
            ")",
            setting(', replace the program (property "replaces")', ""),
            ", or change the port in ",
            theTemplate,
          ),
        };
      }
      return {
        rank: 4,
        text: message(
          `free ${lack.what} on host "${host}"`,
          setting(', replace the program that holds it (property "replaces")', ""),
          ", or change it in ",
          theTemplate,
        ),
      };
    case "range":
      return { rank: 4, text: message(`widen the range ${lack.what} in `, theTemplate) };
    case "choice":
      return { rank: 5, text: message("let ", policySetting(lack.policy), " choose more hosts") };
    case "share":
      return {
        rank: 5,
        text: message(relaxPolicy(lack.policy), `, or add hosts with label "${lack.label}"`),
      };
    case "machine":
      return {
        rank: 5,
        text: message(`change "${lack.property}" of node "${lack.node}" in `, theTemplate),
      };
    case "cpus":
    case "memory":
      return fixForCapacity(lack, host);
    case "apart":
      return {
        rank: 7,
        text: message(
          "add a host (",
          join,
          "), reduce the number of instances, or ",
          relaxPolicy(lack.policy),
        ),
      };
    case "data":
      return { rank: 8, text: `start host "${lack.on}" again, which has its data` };
    case "name":
      return fixForHostName(lack, hosts);
    case "nothing":
      return {
        rank: 4,
        text: lack.fix ??
          message("give the colocated instances different ports and paths in ", theTemplate),
      };
  }
}

/** The fix for instances that must share a host but have data on different live hosts. */
const moveDataTogether: Fix = {
  rank: 8,
  text: message(
    "move them to one host with their data first (",
    suggest("service move SERVICE INSTANCE --to HOST"),
    ")",
  ),
};

const addHost: Fix = { rank: 9, text: message("add a host (", join, ")") };

/** A compose setting has no preferred mode. */
function relaxPolicy(policy: string): Message {
  return message(
    setting("give ", "remove "),
    policySetting(policy),
    setting(' the mode "preferred"', ""),
  );
}

function fixForLiveness(liveness: "suspect" | "dead" | "left", host: string): Fix {
  if (liveness === "suspect") {
    return { rank: 1, text: `wait until host "${host}" answers again, or is down` };
  }
  return liveness === "dead" ? { rank: 8, text: `start host "${host}" again` } : addHost;
}

function fixForCapacity(
  { kind, short }: { kind: "cpus" | "memory"; short: number },
  host: string,
): Fix {
  const cpus = Math.ceil(short * 100) / 100;
  const amount = kind === "cpus"
    ? `${cpus} processor${cpus === 1 ? "" : "s"}`
    : `${Math.ceil(short / 2 ** 20)} MiB of memory`;
  return {
    rank: kind === "cpus" ? 6 : 6.5,
    close: short,
    text: message(
      "lower ",
      setting(`property "${kind}"`, `"deploy.resources.reservations.${kind}"`),
      `: host "${host}" has the most room, and is ${amount} short`,
    ),
  };
}

function fixForHostName(
  { policy, wanted }: { readonly policy: string; readonly wanted: readonly string[] },
  hosts: readonly string[],
): Fix {
  const missing = wanted.filter((each) => !hosts.includes(each)).map((each) => `"${each}"`);
  const others = hosts.filter((each) => !wanted.includes(each)).map((each) => `"${each}"`);
  const named = [...others.slice(0, 3), ...others.length > 3 ? ["…"] : []].join(", ");
  return {
    rank: 5,
    text: message(
      "let ",
      policySetting(policy),
      missing.length > 0
        ? ` name a host of the cluster (${named}), or add host ${missing.join(" or ")}`
        : ` name another host (${named})`,
    ),
  };
}

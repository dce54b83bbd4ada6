/**
 * Builds a fake plan for any operation: the service's first node gets a changed unit file, and failed instances are
 * retried.
 */
import type { PlanView } from "../../../../core/api/mod.ts";
import type { Scene, SceneService } from "./scene.ts";
import { instancesOf, refOf } from "./scene_views.ts";

type Step = PlanView["hosts"][number]["steps"][number];

export function planChange(scene: Scene, service: SceneService, operation: string): PlanView {
  const ref = refOf(service);
  const instances = instancesOf(scene, service);
  const programs = instances.filter(({ runs }) => runs);
  const isRestart = operation.startsWith("restart");
  const named = operation.split(" ").slice(1).filter(Boolean);
  const first = programs[0]?.node;
  const changed = programs.filter(({ id, node }) =>
    named.length > 0 ? named.includes(id) : isRestart || node === first
  );
  const tried = isRestart ? [] : programs.filter(({ state }) => state === "failed");
  const hosts = [...Map.groupBy([...tried, ...changed], ({ host }) => host)];
  return {
    service: {
      ref,
      baseGeneration: 3,
      instances: [],
      changes: instances.map((each) => {
        const isChanged = changed.includes(each);
        return {
          id: each.id,
          change: isChanged ? "update" as const : "unchanged" as const,
          host: each.host,
          reasons: isChanged && !isRestart
            ? ['property "environment.CURRENCY" changes from "EUR" to "CHF"']
            : [],
        };
      }),
      problems: [],
    },
    hosts: hosts.map(([host, own]) => ({
      host,
      ref,
      steps: own.flatMap(({ id }) =>
        stepsOf(service.name, id, changed.some((each) => each.id === id && !isRestart))
      ),
      waits: [],
      later: [],
      problems: [],
    })),
    problems: [],
    saved: { ref, baseGeneration: 3, request: { ref }, digest: `sha256:${operation.length}` },
  };
}

function stepsOf(service: string, item: string, isWritten: boolean): Step[] {
  const unit = `khutulun.${service}.${item}.service`;
  const path = `/run/systemd/system/${unit}`;
  const text = (currency: string) =>
    `[Service]\nEnvironment=ASKS=10.0.7.12:20150 CURRENCY=${currency}\nExecStart=python3 /srv/${service}/${item}.py\nRestart=no\n`;
  const step = (
    key: string,
    why: string,
    command: string,
    effect: Step["do"],
    more = {},
  ): Step => ({
    key: `${key}:${item}`,
    item,
    why,
    needs: [],
    owns: [],
    timeoutMs: 30_000,
    do: effect,
    text: command,
    ...more,
  });
  const exec = (...argv: string[]) => ({ exec: { argv } });
  const written = step(
    "write",
    `write the unit of ${item}`,
    `write ${path}`,
    { write: { path, mode: "0644", text: text("CHF") } },
    { before: text("EUR") },
  );
  return [
    ...isWritten ? [written] : [],
    step(
      "restart",
      `restart ${item}`,
      `systemctl restart ${unit}`,
      exec("systemctl", "restart", unit),
    ),
  ];
}

/** The changes that leave the packet path alone. Each has its own check. */
import { allDown, on, type Step } from "../steps.ts";
import { type ChangeContext, deleteExtra, deployExtra } from "./change.ts";

export function uncordonAfterDeploy(context: ChangeContext): Step {
  const { observer, third, victim } = context;
  const setOthers = (verb: string): string[] =>
    on(observer, [observer, third].map((host) => `soak succeeds khutulun host ${verb} ${host}`));
  return {
    title: `replicas start while only ${victim} accepts them`,
    effects: [],
    lines: [
      ...setOthers("cordon"),
      deployExtra(context, "workers.yaml", { seconds: "99999" }),
      ...setOthers("uncordon"),
      deployExtra(context, "workers.yaml", { seconds: "88888" }),
      `${observer}# soak changed; soak spreads`,
      deleteExtra(context),
    ],
  };
}

/** The release makes the front reload. Khutulun may restart the processes that have lost their private directory. */
export function emptyTmp({ observer, operations, victim }: ChangeContext): Step {
  const { check, command, effects } = operations.release("api");
  return {
    title: `/tmp is emptied on ${victim}`,
    effects: [...effects, allDown, `disturbs=${victim}`],
    lines: [
      `${victim}# rm -rf /tmp/* /var/tmp/*`,
      `${observer}# soak succeeds ${command}`,
      `${victim}# soak changed; soak handles-tmp`,
      ...on(observer, ["soak await-ready", check!]),
      "h4# soak served",
    ],
  };
}

export function slowDownCheck(context: ChangeContext): Step {
  const { observer, victim } = context;
  return {
    title: `a health check on ${victim} times out`,
    effects: [],
    lines: [
      deployExtra(context, "slow-check", { HOST: victim }),
      `${observer}# khutulun service exec extra app-0 -- touch /tmp/slow`,
      `${victim}# soak ends-checks`,
      deleteExtra(context),
    ],
  };
}

/** First a data directory turns read-only, then the agent's folder. Files that are already open stay writable. */
export function makeReadOnly(context: ChangeContext): Step {
  const { observer, victim } = context;
  const whileReadOnly = (path: string, service: string, ...more: string[]): string[] => [
    `${victim}# mount -o bind,ro ${path} ${path}; soak changed`,
    `${observer}# soak reports-read-only ${victim} ${path} ${service}`.trim(),
    ...more,
    `${victim}# umount --lazy ${path}`,
    `${observer}# soak await-ready`,
    deleteExtra(context),
  ];
  return {
    title: `folders of ${victim} turn read-only`,
    effects: [],
    lines: [
      deployExtra(context, "writer.yaml", { host: victim }),
      ...whileReadOnly("/srv/extra", "extra"),
      ...whileReadOnly(
        "/var/lib/khutulun",
        "",
        deployExtra(context, "workers.yaml", { seconds: "99999" }),
        `${observer}# soak avoids-host ${victim}`,
      ),
    ],
  };
}

export function changeTimeZone(context: ChangeContext): Step {
  const { observer, random, victim } = context;
  const zone = random.pick(["Asia/Tokyo", "America/New_York", "Asia/Kolkata"]);
  const setZone = (name: string): string[] => [
    `${victim}# ln -sf /usr/share/zoneinfo/${name} /etc/localtime; soak changed; soak record-timer`,
    ...[victim, observer].map((host) => `${host}# soak shows-timer`),
  ];
  return {
    title: `the time zone of ${victim} changes`,
    effects: [],
    lines: [
      deployExtra(context, "nightly.yaml", { host: victim }),
      ...setZone(zone),
      ...setZone("Etc/UTC"),
      deleteExtra(context),
    ],
  };
}

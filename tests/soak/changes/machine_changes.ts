/** Changes of a host's machine: a reinstallation, and a running copy. */
import { on, type Step } from "../steps.ts";
import { type ChangeContext, pathStep } from "./change.ts";

const prepareHost = "/mnt/lab/examples/soak/prepare_host";

/** The administrator stops the programs and saves their data first, so no acknowledged row or upload may be lost. */
export function reinstall(context: ChangeContext): Step {
  const { observer, storage, victim } = context;
  return pathStep(context, {
    title: `${victim} is reinstalled`,
    effects: [`disturbs=${victim}`],
    prepare: [
      `${victim}# sed -n 's/^ *state: //p' /etc/khutulun/agent.yaml > /mnt/lab/soak/state-path; soak save-data`,
      `lab> replace ${victim}`,
      `${victim}# ${prepareHost} /mnt/lab/khutulun`,
      ...storage.setup.filter((line) => line.startsWith(victim)),
      `${observer}# khutulun cluster token create > /mnt/lab/token`,
    ],
    apply: [
      `${victim} within 60s# khutulun join @/mnt/lab/token --install --state $(cat /mnt/lab/soak/state-path) || ! sleep 3`,
    ],
    undo: on(victim, ["khutulun context add /mnt/lab/ci.json", "soak restore-data"]),
  });
}

/** The copy has the same machine ID, and another name and address. It must run no program, and disturb none. */
export function clone(context: ChangeContext): Step {
  const { victim } = context;
  const tar = "tar -C / --xattrs --xattrs-include='*' --numeric-owner -f /mnt/lab/soak/disk.tar";
  const paths =
    "etc/{khutulun,systemd/system,machine-id,passwd,group,shadow} srv usr/local/bin/khutulun " +
    "var/lib/{containers,khutulun,systemd/credential.secret}";
  const running = "systemctl list-units --no-legend --state=active,activating 'khutulun.*-*'";
  return pathStep(context, {
    title: `a clone of ${victim} runs`,
    prepare: [
      // Exit code 1 means that a file has changed while it was read.
      `${victim}# ${tar} -c --one-file-system --ignore-failed-read --warning=none ${paths} || [ $? = 1 ]`,
      "lab> replace h5",
      `h5# ${prepareHost} && mkdir /mnt/state && ${tar} -x && rm /mnt/lab/soak/disk.tar`,
    ],
    apply: ["lab> reboot h5"],
    undo: [
      "h5# soak succeeds grep AGENT_DUPLICATE_HOST <<< $(khutulun service list 2>&1)",
      `h5# soak succeeds test -z "$(${running})"`,
      "lab> kill h5",
    ],
    allowsOperation: true,
  });
}

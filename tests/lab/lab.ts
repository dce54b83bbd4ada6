/**
 * Entry point of `deno task lab`, which boots real systemd hosts and plays the scenarios of `tests/lab/scenarios/` on them.
 * `deno task lab --help` lists the options.
 *
 * The lab needs root. `KHUTULUN_LAB_CACHE` names the directory for the hosts' root file systems
 * (default: `/var/cache/khutulun-lab`), which must be on a disk.
 */
import { benchInLab } from "../../scripts/bench/runner/lab.ts";
import {
  actionCommand,
  bootCommand,
  enterCommand,
  prepareCommand,
  removeCommand,
} from "./host_commands.ts";
import { playCommand } from "./play_command.ts";

const [form, ...args] = Deno.args;
if (form === "--enter") await enterCommand(args);
else if (form === "--do") await actionCommand(args);
else if (form === "--remove") await removeCommand(args);
else if (form === "--prepare") await prepareCommand(args);
else if (form === "--bench") await benchInLab(args);
else if (form === "--boot") await bootCommand(args);
else await playCommand(Deno.args);

import {
  Host,
  Item,
  listDirectory,
  plainValue,
  readFile,
} from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { Definition } from "./definition";
import { fenceUnit } from "./unit_text";

/** The systemd timer that starts a job. */
export class JobTimer {
  readonly unit: string;
  readonly path: string;
  /** The current text of the timer file. Empty if the file does not exist. */
  readonly currentText: string;

  constructor(private readonly item: Item, private readonly host: Host) {
    const unit = timerOf(item);
    this.unit = unit;
    this.path = `${host.units}/${unit}`;
    const file = item.owns(`unit:${unit}`) ? readFile(`${host.units}/${unit}`) : null;
    this.currentText = file === null ? "" : file.text;
  }

  resources(): string[] {
    return [`unit:${this.unit}`, `file:${this.path}`];
  }

  /** Returns the desired text of the timer file, or an empty string if the job has no schedule. */
  textFor(definition: Definition): string {
    if (definition.job.calendar.length == 0) return "";
    const lines = [`# ${this.item.name}`, "[Unit]"];
    lines.push(`Description=${plainValue(`Schedule of ${this.item.id} of ${this.item.service}`)}`);
    // A fenced timer is not started at boot. The agent starts it after checking that no other host has taken over the
    // job.
    if (definition.fenced) lines.push(`BindsTo=${fenceUnit}\nAfter=${fenceUnit}`);
    lines.push(`\n[Timer]\n${calendarLine(definition.job.calendar)}`);
    lines.push("Persistent=true\nAccuracySec=1s");
    if (!definition.fenced) lines.push("\n[Install]\nWantedBy=timers.target");
    return `${lines.join("\n")}\n`;
  }

  /** Whether the schedule differs from the schedule in the existing timer file. */
  hasNewSchedule(definition: Definition): bool {
    return !this.currentText.includes(`\n${calendarLine(definition.job.calendar)}\n`);
  }
}

export function timerOf(item: Item): string {
  return `${item.name}.timer`;
}

/** The directory in which systemd records when each timer last fired (systemd.timer(5), "Persistent="). */
export class TimerStamps {
  readonly folder: string;
  readonly isMissing: bool;

  constructor(host: Host) {
    const isUsers = host.systemd == "user";
    const folder = isUsers
      ? `${probe(["systemd-path", "user-shared"]).stdout.trim()}/systemd/timers`
      : "/var/lib/systemd/timers";
    this.folder = folder;
    this.isMissing = isUsers || listDirectory(folder) === null;
  }
}

function calendarLine(calendar: string): string {
  return `OnCalendar=${plainValue(calendar)}`;
}

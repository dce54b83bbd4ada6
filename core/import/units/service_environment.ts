/**
 * Variable expansion in a quadlet. The generator copies `${NAME}` into the command line of podman, and systemd replaces
 * it with a value from `Environment=` or `EnvironmentFile=` in [Service] (systemd.service(5), "Command lines").
 */
import type { YamlScalar } from "../../yaml/mod.ts";
import { scalarAt, type VariableUse } from "../compose/mod.ts";
import { type ImportFiles, readText } from "../draft/mod.ts";
import { partOf } from "./model_nodes.ts";
import { homeOf } from "./specifiers.ts";
import { afterReset, type UnitFile } from "./unit_file.ts";
import type { Setting } from "./unit_syntax.ts";
import { splitWords, unitWords } from "./words.ts";

interface Variable {
  readonly value: string;
  /** The `Environment=` or `EnvironmentFile=` line that defines the variable. */
  readonly setting?: Setting;
}

/** A variable reference, or an image quadlet, whose image name the generator copies into the command line. */
const mayReferToVariable = /\$[{\w]|\.(image|build)\b/;

export class ServiceEnvironment {
  readonly #variables = new Map<string, Variable>();
  /** The `EnvironmentFile=` lines whose files do not exist on this machine. */
  readonly #missingFiles: Setting[] = [];
  /** The number of references to each variable. */
  readonly references = new Map<string, number>();
  /** The variables that a missing file may define, each with a setting that refers to the variable. */
  readonly required = new Map<string, Setting>();

  private constructor(readonly unit: UnitFile) {}

  static async read(files: ImportFiles, unit: UnitFile): Promise<ServiceEnvironment> {
    const environment = new ServiceEnvironment(unit);
    const variables = environment.#variables;
    const home = homeOf(unit.absolutePath);
    if (home !== undefined) variables.set("HOME", { value: home });
    for (const [name, value, setting] of assignedVariables(unit)) {
      variables.set(name, { value, setting });
    }
    // Without a reference the files are not read, and `EnvironmentFile=` is reported as unconsumed.
    const hasReference = unit.parts.some(({ settings }) =>
      settings.some(({ section, value }) =>
        section === unit.ownSection && mayReferToVariable.test(value)
      )
    );
    for (const setting of hasReference ? unit.all("Service", "EnvironmentFile") : []) {
      const path = setting.value.replace(/^-/, "");
      if (!path.startsWith("/")) {
        unit.addNote("lost", setting, `EnvironmentFile=${path}: systemd ignores a relative path`);
      } else if (await files.kind(path) !== "file") environment.#missingFiles.push(setting);
      else if ((await files.read(path))?.length) {
        for (const [name, value] of parseEnvironmentFile(await readText(files, path))) {
          variables.set(name, { value, setting });
        }
      }
    }
    return environment;
  }

  /** Expands one word of a command line. A word `$NAME` becomes zero or more words, and `${NAME}` is never split. */
  expand(word: string, setting: Setting): readonly YamlScalar[] {
    if (/^\$(?![{$])/.test(word)) {
      // systemd takes the whole rest of the word as the name.
      const name = word.slice(1);
      const { value, origin } = this.#lookUp(name, setting);
      const whole = scalarAt(value, setting.at, origin ? [useOf(name, 0, value, origin)] : []);
      if (origin === "unset") return [whole];
      return splitWords(value, "quote").map(({ text }) => partOf(whole, text));
    }
    const uses: VariableUse[] = [];
    let growth = 0;
    const text = word.replaceAll(/\$\$|\$\{([^${}:]*)\}/g, (reference, name, offset) => {
      const { value, origin } = name === undefined ? { value: "$" } : this.#lookUp(name, setting);
      if (origin) uses.push(useOf(name, offset + growth, value, origin));
      growth += value.length - reference.length;
      return value;
    });
    return [scalarAt(text, setting.at, uses)];
  }

  /** Reports the variables that no setting refers to. They affected only the podman command. */
  reportUnreferenced(): void {
    for (const [item, { setting }] of this.#variables) {
      if (!setting || this.references.has(item)) continue;
      const what = "is set in [Service], and is no longer passed to the podman command";
      this.unit.addNote("lost", setting, what, { item });
    }
    for (const setting of this.#missingFiles) {
      const what = "is not on this machine, so its variables are unknown";
      this.unit.addNote("decide", setting, what, { item: setting.value.replace(/^-/, "") });
    }
  }

  /** Returns a variable's value. The result has an `origin` if the variable can become an input of the template. */
  #lookUp(name: string, setting: Setting): { value: string; origin?: VariableUse["origin"] } {
    this.references.set(name, (this.references.get(name) ?? 0) + 1);
    const variable = this.#variables.get(name);
    if (variable?.setting?.key === "EnvironmentFile") {
      const what = "is read once by the import, and no longer at each start";
      const item = variable.setting.value.replace(/^-/, "");
      this.unit.addNote("differs", variable.setting, what, { item });
      return { value: variable.value, origin: "file" };
    }
    if (variable) return { value: variable.value };
    const isRequired = this.#missingFiles.length > 0 && /^[A-Za-z_]\w*$/.test(name);
    if (isRequired) this.required.set(name, setting);
    const what = isRequired
      ? "has no value, because an EnvironmentFile= of [Service] is missing"
      : "has no value in [Service], so systemd replaces the reference with empty text";
    const fix = isRequired
      ? "Supply the value, or run the import on the host that has the file"
      : "To pass a dollar sign to the container, write $$";
    this.unit.addNote("decide", setting, what, { item: name, fix });
    return isRequired ? { value: `\${${name}}`, origin: "unset" } : { value: "" };
  }
}

function useOf(
  name: string,
  start: number,
  value: string,
  origin: VariableUse["origin"],
): VariableUse {
  const operator = origin === "unset" ? "?" : undefined;
  return { name, start, end: start + value.length, origin, operator, dependsOn: [] };
}

/** Consumes `Environment=` in [Service], and returns its assignments. A word that is not an assignment is reported. */
export function assignedVariables(unit: UnitFile): readonly (readonly [string, string, Setting])[] {
  return afterReset(unit.assignments("Service", "Environment")).flatMap((setting) =>
    unitWords(setting.value).flatMap((word) => {
      const found = /^([A-Za-z_]\w*)=(.*)$/s.exec(unit.expandSpecifiers(word, setting));
      if (found) return [[found[1], found[2], setting] as const];
      unit.addNote("lost", setting, "Environment= has a word that is not NAME=VALUE");
      return [];
    })
  );
}

const quotedPart = /[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)")/gs;
const assignment = new RegExp(
  String.raw`^[ \t]*(?<name>[A-Za-z_]\w*)[ \t]*=(?<quoted>(?:${quotedPart.source})*)` +
    String.raw`[ \t]*(?<rest>(?:[^\\\n]|\\.)*)`,
  "gms",
);

/** Parses an `EnvironmentFile=` (systemd.exec(5)). Quotes count only at the start of a value, and `$` is ordinary. */
function* parseEnvironmentFile(text: string): Iterable<readonly [string, string]> {
  const unescape = (part: string, escape: RegExp) =>
    part.replaceAll(escape, (_, letter) => letter === "\n" ? "" : letter);
  for (const { groups } of text.matchAll(assignment)) {
    const { name, quoted, rest } = groups!;
    const start = quoted.replaceAll(
      quotedPart,
      (_, single, double) => single ?? unescape(double, /\\(["\\`$\n])/g),
    );
    yield [name, start + unescape(rest.trimEnd(), /\\(.)/gs)];
  }
}

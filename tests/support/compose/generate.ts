/** Generates Compose projects from a seed. About a third of the projects are invalid. */
import { SeededRandom } from "../../../core/sim/seeded_random.ts";
import { resources, serviceKeys, terms } from "./grammar.ts";
import type { TestProject } from "./oracle.ts";

const commonKeys = ["environment", "ports", "volumes", "command", "env_file", "labels"];

export function generateProject(seed: number): TestProject {
  return new Generator(new SeededRandom(`compose/${seed}`)).project();
}

class Generator {
  readonly #files: Record<string, string> = {};
  /** The services that were defined so far. */
  readonly #services: string[] = [];
  readonly #faultChance: number;
  /** All files of a project draw from the same few keys, so that their values are merged. */
  readonly #keys: readonly string[];

  constructor(readonly random: SeededRandom) {
    this.#faultChance = random.pick([0, 0, 0.05]);
    this.#keys = [
      ...this.#repeat(2, 2, () => random.pick(commonKeys)),
      ...this.#repeat(2, 5, () => random.pick(Object.keys(serviceKeys))),
    ];
  }

  project(): TestProject {
    const { random } = this;
    const files = this.#files;
    for (const folder of ["", "sub/", "sub/sub/", "../common/", "../common/sub/"]) {
      for (const name of ["one.env", "two.env"]) files[folder + name] = this.#lines("@envLine");
      files[`${folder}raw.env`] = this.#lines("@rawLine");
      files[`${folder}empty.env`] = "";
    }
    const main = random.pick(["compose.yaml", "compose.yml", "docker-compose.yml"]);
    files[main] = this.#document(["web", "db", "cache"].slice(random.integer(0, 2)), true);
    const extra = random.pick([
      "compose.override.yaml",
      "docker-compose.override.yml",
      "prod.yaml",
    ]);
    const hasExtra = random.chance(0.6);
    if (hasExtra) files[extra] = this.#override();
    if (random.chance(0.15)) files[main] += `---\n${this.#override()}`;
    const list = hasExtra ? [main, extra] : [main];
    const settings = this.#expand(
      `«¦¦COMPOSE_FILE=${list.join(":")}\n¦COMPOSE_PATH_SEPARATOR=,\nCOMPOSE_FILE=${list}\n»` +
        "«¦COMPOSE_PROFILES=«debug¦*¦other, tools»\n»«¦¦COMPOSE_PROJECT_NAME=«store¦p${NUMBER}¦☠Store»\n»",
    );
    const variables = `NUMBER=5\nFLAG=yes\nFOLDER=./files\nEMPTY=\n${settings}`;
    files[".env"] = variables + this.#lines("@envLine");
    files["other.env"] = variables.replace("5", "6") + this.#lines("@envLine");
    return {
      files,
      shell: {
        SHELL_ONLY: "from the $shell",
        ...(random.chance(0.3) && { A: random.pick(["shell", ""]), NUMBER: "7" }),
        ...(random.chance(0.1) && { COMPOSE_ENV_FILES: "other.env,two.env" }),
      },
      ...(random.chance(0.2) && { paths: list }),
      ...(random.chance(0.1) && { envFiles: [".env", "other.env"] }),
      ...(random.chance(0.2) && { profiles: [random.pick(["debug", "tools"])] }),
      ...(random.chance(0.1) && { name: "given" }),
    };
  }

  #document(names: readonly string[], isMain: boolean): string {
    const { random } = this;
    const include = isMain && random.chance(0.3) ? this.#include() : "";
    const overridden = include && random.chance(0.4) ? this.#service("worker", []) : "";
    const services = names.map((name) => {
      const extension = random.chance(0.35) ? this.#extends(isMain) : [];
      const service = this.#service(name, [
        this.#expand('«image: "app:${NUMBER}"¦☠x-image: none»'),
        ...extension,
      ]);
      this.#services.push(name);
      return service;
    });
    const sections = isMain ? Object.keys(resources) : [];
    const header = this.#expand(
      '«¦¦name: «My.Shop¦"n${NUMBER}"»\n¦version: «"3.8"¦☠3»\n¦☠colour: red\n»',
    );
    return `${header}${include}${this.#anchors()}services:\n${overridden}${services.join("")}` +
      this.#resources(sections);
  }

  #override(): string {
    const names = this.#services.filter(() => this.random.chance(0.7));
    const services = names.map((name) => this.#service(name, [])).join("");
    const sections = ["volumes", "networks"].filter(() => this.random.chance(0.3));
    return this.#anchors() + (services && `services:\n${services}`) + this.#resources(sections);
  }

  #anchors(): string {
    const key = this.random.pick(["restart", "hostname", "ports", "dns", "logging"]);
    return this.#expand(
      `x-pairs: &pairs {ONE: @text, B: 2}\nx-shared: &shared {${key}: ${serviceKeys[key]}}\n`,
    );
  }

  #resources(sections: readonly string[]): string {
    return sections.map((section) => `${section}: ${this.#expand(resources[section])}\n`).join("");
  }

  #include(): string {
    this.#files["sub/compose.yaml"] = this.#document(["worker"], false);
    this.#files["sub/more.yaml"] = `${this.#anchors()}services:\n${this.#service("worker", [])}`;
    if (this.random.chance(0.6)) this.#files["sub/.env"] = this.#lines("@envLine");
    return this.#expand(
      "include:\n  - «sub/compose.yaml¦{path: [sub/compose.yaml, sub/more.yaml]}¦" +
        "{path: ./sub/compose.yaml, «env_file: two.env¦project_directory: .¦project_directory: ../common»}¦" +
        "☠missing.yaml¦☠{path: sub/compose.yaml, env_file: missing.env}»\n",
    );
  }

  #extends(isMain: boolean): string[] {
    const local = this.#services.filter((name) => name !== "worker");
    if (local.length > 0 && this.random.chance(0.5)) {
      return [`extends: ${this.#expand(`«${this.random.pick(local)}¦☠nothing¦☠cache»`)}`];
    }
    if (!isMain) return [];
    const file = this.random.pick(["base.yaml", "sub/base.yaml", "../common/base.yaml"]);
    this.#files[file] ??= `${this.#anchors()}services:\n` +
      this.#service("root", ["image: base"]) + this.#service("base", ["extends: root"]);
    return [this.#expand(`extends: {file: ${file}, service: «base¦root¦☠nothing»}`)];
  }

  #service(name: string, fixed: readonly string[]): string {
    const { random } = this;
    const earlier = this.#services.includes(name)
      ? this.#services.slice(0, this.#services.indexOf(name))
      : this.#services;
    const keys = [...new Set(this.#keys)].filter((key) =>
      random.chance(0.5) && (earlier.length > 0 || !serviceKeys[key].includes("@other"))
    );
    const lines = keys.map((key) => {
      const value = this.#expand(serviceKeys[key].replaceAll("@other", () => random.pick(earlier)));
      if (random.chance(0.06)) return `${key}: !reset ${random.pick(["null", "[]"])}`;
      return `${key}: ${/^[[{"]/.test(value) && random.chance(0.1) ? "!override " : ""}${value}`;
    });
    const merged = this.#expand("«x-plain: 1¦x-plain: 1¦<<: *shared¦<<: [*shared]¦☠imgae: x»");
    return `  ${name}:\n${[...fixed, merged, ...lines].map((line) => `    ${line}\n`).join("")}`;
  }

  #lines(template: string): string {
    return this.#repeat(0, 4, () => `${this.#expand(template)}\n`).join("");
  }

  #repeat(least: number, most: number, create: () => string): string[] {
    return Array.from({ length: this.random.integer(least, most) }, create);
  }

  #expand(template: string): string {
    // Choices are resolved from the inside out, and terms only in the alternatives that were chosen.
    while (template.includes("«")) {
      template = template.replaceAll(/«([^«»]*)»/g, (_, choices: string) => {
        const isFault = this.random.chance(this.#faultChance) && /(^|¦)☠/.test(choices);
        const allowed = choices.split("¦").filter((each) => each.startsWith("☠") === isFault);
        return this.random.pick(allowed).replace("☠", "");
      });
    }
    return template.replaceAll(
      /@([a-zA-Z]+)(\*?)/g,
      (_, name: string, star: string) =>
        this.#repeat(star ? 0 : 1, star ? 3 : 1, () => this.#expand(terms[name])).join(", "),
    );
  }
}

/** The checks after a conversion, which ensure that no setting is dropped silently and that no password is exposed. */
import type { YamlNode } from "../../yaml/mod.ts";
import { isDefault, type LoadWarning, type VariableUse } from "./load/mod.ts";
import type { ProjectContext } from "./service_import.ts";
import { isWithin, type Setting } from "./settings.ts";
import { isConverted, isIgnored, peek } from "./tree.ts";
import { valueOf } from "./variable_uses.ts";

/** Adds a `lost` note for each value that was not converted, not ignored on purpose and not covered by a note. */
export function reportUnconverted({ draft }: ProjectContext, settings: readonly Setting[]): void {
  const noted = new Set(draft.notes.map(({ node }) => node));
  // A note about a whole service covers none of its settings.
  const isCovered = ({ node, at, key }: Setting) =>
    isIgnored(node) || (key !== "" && (noted.has(node) || noted.has(at)));
  for (const setting of settings) {
    const { node, at, key, service, isForeign } = setting;
    if (peek(node) === undefined || isForeign || isConverted(node) || isDefault(node)) continue;
    if (isWithin(setting, isCovered)) continue;
    const what = key === "" ? "the service is not a map of settings" : `"${key}" is not supported`;
    draft.addNote("lost", { at, service, what });
  }
}

/** Adds a note for each converted value that contains a password. Only a likely password blocks a deployment. */
export function reportPasswords(context: ProjectContext, settings: readonly Setting[]): void {
  const { draft, passwords } = context;
  // The converter of `environment` reports its own values.
  const converted = settings.filter(({ node, key }) => isConverted(node) && key !== "environment");
  for (const { node, key, service } of converted) {
    for (const { name } of passwords.usesIn(node)) {
      const add = `Add ${name}: \${${name}} to "environment"`;
      const fix = key.startsWith("build.")
        ? `Add a secret with "environment: ${name}" to "build.secrets", and read it with RUN --mount=type=secret`
        : `${add}, and write $$${name} here if the program expands variables`;
      const what =
        `the password ${name} would be stored in clear text, because "${key}" cannot use a secret`;
      draft.addNote("lost", { at: node, service, key: "clear-text-password", what, fix });
    }
    notePossiblePasswords(context, node, service, passwords.suspectedUsesIn(node));
  }
}

/** Adds a note for each of the uses that is a possible password, but not a likely one. */
export function notePossiblePasswords(
  { draft, passwords }: ProjectContext,
  at: YamlNode,
  service: string | undefined,
  uses: readonly VariableUse[],
): void {
  const likely = passwords.usesIn(at);
  for (const { name } of uses.filter((use) => !likely.includes(use))) {
    const what = `the value of ${name} would be stored in clear text`;
    const fix = 'If it is a password, pass it only in "environment"';
    draft.addNote("decide", { at, service, key: "possible-password", what, fix });
  }
}

/** Converts the loader's warnings to notes. */
export function reportWarnings({ draft }: ProjectContext, warnings: readonly LoadWarning[]): void {
  for (const { key, at, what, fix, variable } of warnings) {
    if (key === "unset-variable") {
      draft.addNote("decide", {
        at,
        key,
        item: variable,
        what: "is not set, which gives an empty string",
      });
    } else if (key === "required-variable" && draft.inputs.has(variable!)) {
      const more = {
        item: variable,
        place: ["inputs", variable!],
        fix: "Set each required input with --input NAME=…",
      };
      draft.addNote("decide", { at, key, what: "has no value, and no default", ...more });
    } else if (key === "unknown-key") {
      // `reportUnconverted()` has reported the key, unless it has no value. The loader can suggest the right spelling.
      const index = draft.notes.findIndex(({ kind, file, line }) =>
        kind === "lost" && file === at.file && line === at.line
      );
      if (index < 0) draft.addNote("lost", { at, key, what, fix });
      else draft.notes[index] = { ...draft.notes[index], fix: draft.notes[index].fix ?? fix };
    } else {
      const isLost = /^(required-variable|missing-file|invalid-value|ignored-value)$/.test(key);
      draft.addNote(isLost ? "lost" : "decide", { at, key, what, fix });
    }
  }
}

/** Gives each note the path of its setting as the default key, and removes that setting's passwords from the note. */
export function finishNotes(context: ProjectContext, settings: readonly Setting[]): void {
  const { draft: { notes }, passwords } = context;
  const keys = new Map<YamlNode | undefined, string>();
  const hidden = new Map<YamlNode | undefined, (readonly [value: string, name: string])[]>();
  for (const setting of settings) {
    const { node, at, key } = setting;
    keys.set(node, key || "service").set(at, key || "service");
    const found = passwords.usesIn(node).map((use) => [valueOf(use, node), use.name] as const);
    if (found.length === 0) continue;
    for (let each: Setting | undefined = setting; each?.key; each = each.parent) {
      const all = [...hidden.get(each.node) ?? [], ...found];
      hidden.set(each.node, all).set(each.at, all);
    }
  }
  notes.forEach((note, index) => {
    // Notes with these keys quote no values, so a replacement would only reveal that a password is a common word.
    const quotesNoValue = /^(clear-text-password|possible-password|password-in-file|secret-value)$/
      .test(
        note.key ?? "",
      );
    const hide = (text: string) =>
      (quotesNoValue ? [] : hidden.get(note.node) ?? [])
        .reduce((rest, [value, name]) => rest.replaceAll(value, () => `\${${name}}`), text);
    const plainFix = String(note.fix ?? "");
    notes[index] = {
      ...note,
      key: note.key ?? keys.get(note.node),
      what: hide(note.what),
      fix: hide(plainFix) === plainFix ? note.fix : hide(plainFix),
      item: note.item && hide(note.item),
    };
  });
}

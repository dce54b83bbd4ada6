import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import { formatNames } from "../read/grammar.ts";
import { type Fix, suggestNearest } from "../read/suggestions.ts";
import type { ServiceParts, Template } from "../resolve/templates.ts";

/** Reports problems in substitution mappings with consistent wording. */
export class MappingReport {
  constructor(readonly parts: ServiceParts) {}

  error(at: YamlNode, what: string, why: string, fix?: Fix, isWarning = false): void {
    this.parts.model.report[isWarning ? "warn" : "error"]("TOSCA_SUBSTITUTION", at, {
      what: `Cannot map ${what}`,
      why,
      ...(fix ? { fix } : {}),
    });
  }

  unknown(at: YamlNode, what: string, noun: string, name: string, known: Iterable<string>): void {
    const names = [...known];
    if (noun === "input" && at.kind !== "scalar") {
      return this.error(
        at,
        `${what}: it must name an input`,
        "A mapping to a list or to a constant value belongs to an earlier TOSCA, not to 2.0",
        'Write "PROPERTY: INPUT". For a constant, use a "substitution_filter"',
      );
    }
    this.error(
      at,
      `${what}: there is no ${noun} "${name}"`,
      `There are ${formatNames(names)}`,
      suggestNearest(name, names),
    );
  }

  template(node: YamlNode): Template | undefined {
    const name = stringOf(node);
    const template = name === undefined ? undefined : this.parts.templates.get(name);
    if (!template) {
      this.unknown(
        node,
        "to a node template",
        "node template",
        name ?? "",
        this.parts.templates.keys(),
      );
    }
    return template;
  }
}

import { lookalikeSpaceProblems, parseYaml, yamlLimits, type YamlNode } from "../../yaml/mod.ts";
import { type FileDefinition, readFile } from "../read/file.ts";
import { type Findings, Report } from "../read/report.ts";

/** A file after parsing, before any name or import is resolved. */
export interface ParsedFile {
  readonly file: string;
  readonly root: YamlNode | undefined;
  /** `undefined` if the text is not a TOSCA file. `findings` then has the reason. */
  readonly definition: FileDefinition | undefined;
  readonly findings: Findings;
}

/** A larger file must exceed the YAML length limit, so it is rejected without being decoded. */
const fileBytesMax = 3 * yamlLimits.textLengthMax;

/** Decodes a file as UTF-8 and parses it as YAML and then as TOSCA. */
export function parseFile(file: string, bytes: Uint8Array): ParsedFile {
  const report = new Report();
  if (bytes.length > fileBytesMax) {
    const findings = report.collect(() => reportTooLarge(file, bytes, report));
    return { file, root: undefined, definition: undefined, findings };
  }
  const text = decodeUtf8(bytes);
  if (text === undefined) {
    const findings = report.collect(() => reportNoText(file, bytes, report));
    return { file, root: undefined, definition: undefined, findings };
  }
  const { value: root, problems: ofText } = parseYaml(text, file);
  const oddOnes = root ? lookalikeSpaceProblems(root) : [];
  const problems = [...ofText, ...oddOnes];
  report.addFile(file, root);
  let definition: FileDefinition | undefined;
  const findings = report.collect(() => {
    for (const each of problems) report.add(each);
    if (oddOnes.length > 0) return; // A key with a look-alike space would only cause follow-up errors.
    if (root) definition = readFile(root, report);
    else if (problems.length === 0) reportEmpty(file, report);
  });
  return { file, root, definition, findings };
}

function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

function reportTooLarge(file: string, bytes: Uint8Array, report: Report): void {
  report.add({
    code: "YAML_LIMIT",
    severity: "error",
    what: "Cannot read the YAML text within its limits",
    where: { position: { file, line: 1, column: 1 } },
    why: `It has ${bytes.length} bytes`,
    fix: "Split the file, or replace aliases of aliases by imports",
  });
}

function reportNoText(file: string, bytes: Uint8Array, report: Report): void {
  const isWide = bytes[0] === 0xff && bytes[1] === 0xfe || bytes[0] === 0xfe && bytes[1] === 0xff;
  report.add({
    code: "TOSCA_FILE",
    severity: "error",
    what: `Cannot read the file "${file}" as text`,
    where: { position: { file, line: 1, column: 1 } },
    why: isWide ? "It is UTF-16, not UTF-8" : "It is not UTF-8",
    fix: "Save it as UTF-8",
  });
}

function reportEmpty(file: string, report: Report): void {
  report.add({
    code: "TOSCA_VERSION",
    severity: "error",
    what: "Cannot read an empty file as TOSCA",
    where: { position: { file, line: 1, column: 1 } },
    fix: 'Begin it with "tosca_definitions_version: tosca_2_0"',
  });
}

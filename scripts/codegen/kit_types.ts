/**
 * Generates the contract's types for the Go, JavaScript and Rust kits from `plugin-pdk/contract/schema.json`.
 *
 *     deno run -A scripts/codegen/kit_types.ts
 *
 * A test checks that the generated files are up to date.
 */
import { contractTypes, type Field, hostFunctions, pascal, type Shape } from "./contract_types.ts";

const root = new URL("../..", import.meta.url).pathname;
const note = "Written by scripts/codegen/kit_types.ts from plugin-pdk/contract/schema.json.";

/**
 * The signatures of the Extism kernel functions that the kits import. All values are 64 bits wide, except single bytes.
 */
const kernel: readonly (readonly [name: string, parameters: readonly string[], result?: string])[] =
  [
    ["input_length", [], "u64"],
    ["input_load_u8", ["at: u64"], "u32"],
    ["input_load_u64", ["at: u64"], "u64"],
    ["output_set", ["block: u64", "length: u64"]],
    ["alloc", ["length: u64"], "u64"],
    ["length", ["block: u64"], "u64"],
    ["load_u8", ["at: u64"], "u32"],
    ["load_u64", ["at: u64"], "u64"],
    ["store_u8", ["at: u64", "value: u32"]],
    ["store_u64", ["at: u64", "value: u64"]],
  ];

type Types = ReturnType<typeof contractTypes>;

/** Returns the contents of each generated file, keyed by repository path. */
export async function kitTypes(): Promise<Readonly<Record<string, string>>> {
  const schema = JSON.parse(await Deno.readTextFile(`${root}plugin-pdk/contract/schema.json`));
  const [types, functions] = [contractTypes(schema), hostFunctions(schema)];
  return {
    "plugin-pdk/go/pdk/contract.go": goTypes(types, functions),
    "plugin-pdk/javascript/contract.d.ts": scriptTypes(types),
    "plugin-pdk/rust/khutulun/contract.rs": rustTypes(types, functions),
  };
}

function goTypes(types: Types, functions: readonly string[]): string {
  const declared = types.map(({ name, about, fields, shape }) =>
    fields === undefined
      ? `${comment("//", name, about)}type ${name} = ${goShape(shape!)}\n`
      : `${comment("//", name, about)}type ${name} struct {\n${
        fields.map((each) => goField(name, each)).join("")
      }}\n`
  );
  return `// Code generated; DO NOT EDIT. ${note}

package pdk

// JSON is any value of JSON.
type JSON = any

// Object is an object of JSON.
type Object = map[string]any

${declared.join("\n")}
${kernel.map(goKernel).join("\n")}
${functions.map(goImport).join("\n")}`;
}

function goKernel([name, parameters, result = ""]: typeof kernel[number]): string {
  const wide = (text: string) => text.replace(/:? ?u(\d+)/, " uint$1").trim();
  const [first, ...rest] = name.split("_");
  const called = first + rest.map(pascal).join("");
  return `//go:wasmimport extism:host/env ${name}\nfunc ${called}(${
    parameters.map(wide).join(", ")
  }) ${wide(result)}\n`;
}

function goImport(name: string): string {
  return `//go:wasmimport extism:host/user ${name}\nfunc host${
    pascal(name)
  }(input uint64) uint64\n`;
}

function goField(type: string, { key, shape, isOptional, about }: Field): string {
  // Use a pointer if an absent field must be distinguishable from its zero value, such as 0 or an empty file.
  const isPointer = isOptional &&
    (typeof shape === "object" && "type" in shape && !isStringAlias(shape.type) ||
      shape === "integer" && !/(Ms|Bytes)$/.test(key) ||
      `${type}.${key}` === "WriteFileInput.text");
  const name = pascal(key).replace(/^(Id|Url)$/, (word) => word.toUpperCase());
  const tag = `\`json:"${key}${isOptional ? ",omitzero" : ""}"\``;
  return `${comment("\t//", "", about)}\t${name} ${isPointer ? "*" : ""}${goShape(shape)} ${tag}\n`;
}

function goShape(shape: Shape): string {
  if (typeof shape === "string") {
    return {
      text: "string",
      integer: "int64",
      boolean: "bool",
      json: "JSON",
      object: "Object",
    }[shape];
  }
  if ("list" in shape) return `[]${goShape(shape.list)}`;
  return "map" in shape ? `map[string]${goShape(shape.map)}` : shape.type;
}

function rustTypes(types: Types, functions: readonly string[]): string {
  const declared = types.map(({ name, about, fields, shape }) =>
    fields === undefined
      ? `${comment("///", "", about)}pub type ${name} = ${rustShape(shape!)};\n`
      : `messages! {\n${comment("    ///", "", about)}    ${name} {\n${
        fields.map(rustField).join("")
      }    }\n}\n`
  );
  return `// ${note}
use super::form::{Form, Json, Object, messages};
use std::collections::BTreeMap;

${declared.join("\n")}
/// Memory, input and output.
pub(super) mod kernel {
    #[link(wasm_import_module = "extism:host/env")]
    unsafe extern "C" {
${
    kernel.map(([name, parameters, result]) =>
      `        pub fn ${name}(${parameters.join(", ")})${result ? ` -> ${result}` : ""};\n`
    ).join("")
  }    }
}

/// The host functions, by their names in the contract.
pub(super) mod host {
    #[link(wasm_import_module = "extism:host/user")]
    unsafe extern "C" {
${functions.map((name) => `        pub fn ${name}(input: u64) -> u64;\n`).join("")}    }
}
`;
}

function rustField({ key, shape, isOptional, about }: Field): string {
  const name = key === "type"
    ? "r#type"
    : key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  const type = isOptional ? `Option<${rustShape(shape)}>` : rustShape(shape);
  return `${comment("        ///", "", about)}        "${key}" ${name}: ${type},\n`;
}

function rustShape(shape: Shape): string {
  if (typeof shape === "string") {
    return {
      text: "String",
      integer: "i64",
      boolean: "bool",
      json: "Json",
      object: "Object",
    }[shape];
  }
  if ("list" in shape) return `Vec<${rustShape(shape.list)}>`;
  return "map" in shape ? `BTreeMap<String, ${rustShape(shape.map)}>` : shape.type;
}

/** Generates TypeScript declarations for the JavaScript kit. Only editors use the declarations. */
function scriptTypes(types: Types): string {
  const about = (text: string) => text === "" ? "" : `/** ${text.replaceAll("*/", "* /")} */\n`;
  const field = ({ key, shape, isOptional, about: text }: Field) =>
    `${about(text)}${key}${isOptional ? "?" : ""}: ${scriptShape(shape)};\n`;
  const declared = types.map(({ name, about: text, fields, shape }) =>
    fields === undefined
      ? `${about(text)}export type ${name} = ${scriptShape(shape!)};\n`
      : `${about(text)}export interface ${name} {\n${fields.map(field).join("")}}\n`
  );
  return `// ${note}\n\n${declared.join("\n")}`;
}

function scriptShape(shape: Shape): string {
  if (typeof shape === "string") {
    return {
      text: "string",
      integer: "number",
      boolean: "boolean",
      json: "any",
      object: "Record<string, any>",
    }[shape];
  }
  if ("list" in shape) return `${scriptShape(shape.list)}[]`;
  return "map" in shape ? `Record<string, ${scriptShape(shape.map)}>` : shape.type;
}

/** Whether a contract type is an alias for a string. */
function isStringAlias(type: string): boolean {
  return ["Phase", "ResourceId", "TimedLines", "Verb", "Want"].includes(type);
}

/** Formats a description as a line-wrapped comment. */
function comment(mark: string, name: string, about: string): string {
  if (about === "") return "";
  const text = name === "" ? about : `${name}: ${about}`;
  const lines = text.match(/.{1,110}(?=\s|$)/g) ?? [];
  return lines.map((line) => `${mark} ${line.trim()}\n`).join("");
}

/** Runs the language's formatter if it is installed. The up-to-date test ignores whitespace. */
async function format(path: string): Promise<void> {
  const argv = {
    go: ["gofmt", "-w"],
    rs: ["rustfmt", "--edition", "2024"],
    ts: [Deno.execPath(), "fmt"],
  }[path.slice(-2)]!;
  await new Deno.Command(argv[0], { args: [...argv.slice(1), path] }).output().catch(() => {});
}

if (import.meta.main) {
  for (const [path, text] of Object.entries(await kitTypes())) {
    await Deno.writeTextFile(`${root}${path}`, text);
    await format(`${root}${path}`);
  }
}

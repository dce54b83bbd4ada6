import type { ServiceOptions } from "../api/types.ts";
import { capitalize, sentence } from "../format/text.ts";

export type Input = ServiceOptions["inputs"][number];

/** Formats an input's value in the syntax of the `--input` flag. */
export function textOf(value: Input["value"]): string {
  if (value === undefined) return "";
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Returns the text of an input's field before the user edits it. The agent does not send a secret value. */
export function initialText({ isSecret, value }: Input): string {
  return isSecret ? "" : textOf(value);
}

function placeholderOf(input: Input): string {
  if (input.isSecret && input.value !== undefined) return "unchanged";
  return input.default === undefined ? "not set" : textOf(input.default);
}

/** The form field for one service input. The agent parses the text according to the input's type, as for `--input`. */
export function InputField({ input, text, change }: {
  input: Input;
  text: string;
  change(text: string): void;
}) {
  const { name, type, description, constraints = [], required } = input;
  const allowed = input.allowed?.map(textOf) ??
    (type === "boolean" ? ["true", "false"] : undefined);
  // A drop-down list already shows the allowed values, so the hint omits the constraints.
  const hint = [description, ...allowed ? [] : constraints].filter((each) => each !== undefined);
  return (
    <label class="field">
      <span class="label">
        {name}
        {required && <span class="visually-hidden">, required</span>}
      </span>
      {allowed
        ? (
          <select value={text} onChange={({ currentTarget }) => change(currentTarget.value)}>
            {!allowed.includes(text) && <option value={text}>{text || "not set"}</option>}
            {allowed.map((each) => <option key={each} value={each}>{each}</option>)}
          </select>
        )
        : (
          <input
            {...input.isSecret ? { type: "password" } : { type: "text" }}
            value={text}
            dir="auto"
            spellcheck={false}
            autocomplete="off"
            placeholder={placeholderOf(input)}
            inputMode={type === "integer" ? "numeric" : type === "float" ? "decimal" : "text"}
            onInput={({ currentTarget }) => change(currentTarget.value)}
          />
        )}
      {hint.length > 0 && (
        <small dir="auto">{hint.map((each) => sentence(capitalize(each))).join(" ")}</small>
      )}
    </label>
  );
}

export type Scalable = ServiceOptions["scalable"][number];

/** The form field for a node's replica count. */
export function ReplicaField({ scalable: { node, count, min = 0, why }, value, change }: {
  scalable: Scalable;
  value: number;
  change(value: number): void;
}) {
  return (
    <label class="field">
      <span class="label">{node}</span>
      <input
        type="number"
        min={min}
        value={value}
        disabled={why !== undefined}
        onInput={({ currentTarget }) => {
          const wanted = currentTarget.valueAsNumber;
          change(Number.isInteger(wanted) && wanted >= min ? wanted : count);
        }}
      />
      {why !== undefined && <small>{sentence(why)}</small>}
    </label>
  );
}

import { didYouMean, redactedCharactersMin } from "../../base/mod.ts";
import type { Value } from "../../clout/mod.ts";
import { positionOf } from "../../yaml/mod.ts";
import { conform } from "../functions/conform.ts";
import { type Datum, datumWithPositions, fromValue } from "../functions/datum.ts";
import { deferredInput } from "../functions/deferred_input.ts";
import { parseExpression } from "../read/expression.ts";
import { formatNames } from "../read/grammar.ts";
import { placeOf } from "../read/report.ts";
import type { Parameter } from "../resolve/model.ts";
import type { NodeContext } from "./context.ts";
import { readInputText } from "./input_text.ts";
import { LazyValue } from "./lazy_value.ts";

/** Assigns each input its given value or its default. Reports unknown, missing and invalid inputs. */
export function checkInputs(service: NodeContext): void {
  const { inputs: given, inputNodes, isLenient } = service.options;
  const { report } = service.model;
  for (const name of given.keys()) {
    if (service.parameters.has(name)) continue;
    const node = inputNodes?.get(name);
    report.add({
      code: "TOSCA_INPUT",
      severity: "error",
      what: `Cannot set the input "${name}": it is not declared`,
      where: {
        ...(node ? { position: positionOf(node.site ?? node) } : {}),
        subject: `input ${name}`,
      },
      why: `The inputs are ${formatNames(service.parameters.keys())}`,
      fix: didYouMean(name, service.parameters.keys()) ?? 'Remove it, or declare it under "inputs"',
    });
  }
  // A validation clause may read any other input, so the clauses run after all inputs have values.
  const validations: (() => void)[] = [];
  for (const parameter of service.parameters.values()) {
    const value = given.get(parameter.name);
    const label = `input "${parameter.name}"`;
    const scope = service.scopeOf(undefined);
    if (value instanceof LazyValue) {
      service.inputs.set(parameter.name, value);
      continue;
    }
    const sited = parameter.fixed ?? parameter.default;
    if (value !== undefined) {
      const parsed = readInputText(value, parameter.schema?.type.base);
      // Problems are printed with their source line, so they must not point to a secret value.
      const node = parameter.isSecret ? undefined : inputNodes?.get(parameter.name);
      const found = node ? datumWithPositions(parsed, node) : fromValue(parsed, parameter.key);
      const assign = (datum: Datum | undefined): void =>
        void service.inputs.set(
          parameter.name,
          LazyValue.of(label, datum ?? deferredInput(parameter), scope),
        );
      const isAccepted = !parameter.isSecret || acceptSecret(service, parameter, parsed);
      assign(isAccepted ? found : undefined);
      const { schema } = parameter;
      if (isAccepted && schema) {
        validations.push(() => assign(conform(found, schema, scope, label)));
      }
    } else if (sited) {
      const expression = parseExpression(sited.node, report);
      service.inputs.set(
        parameter.name,
        new LazyValue(
          label,
          undefined,
          expression,
          parameter.schema,
          { ...scope, toscaFile: sited.toscaFile },
          "default",
        ),
      );
    } else {
      service.inputs.set(parameter.name, undefined);
      if (!isLenient && !parameter.isRequired) service.omittedInputs.add(parameter.name);
      if (isLenient || !parameter.isRequired || report.hasErrorIn(parameter.key)) continue;
      const body = service.parts.definition.inputs?.get(parameter.name)?.value.at;
      if (body && report.hasErrorIn(body)) continue; // The default may be in the part that failed to parse.
      report.error("TOSCA_INPUT", parameter.key, {
        what: `Cannot deploy without a value for the input "${parameter.name}"`,
        why: `It is required and has no default (${placeOf(parameter.key)})`,
        fix: `Give it: --input ${parameter.name}=VALUE`,
      });
    }
  }
  for (const validate of validations) validate();
}

/** Registers the value of a secret input for redaction. Rejects a value that redaction would not recognise. */
function acceptSecret({ model }: NodeContext, { name, key }: Parameter, value: Value): boolean {
  const isText = typeof value === "string";
  if (isText && (value === "" || value.trim().length >= redactedCharactersMin)) {
    model.secretValues.push(value);
    return true;
  }
  if (model.report.hasErrorIn(key)) return false;
  model.report.error("TOSCA_INPUT", key, {
    what: `Cannot use the value of the secret input "${name}"`,
    why: isText
      ? `It has fewer than ${redactedCharactersMin} characters, so it cannot be hidden in plans and messages`
      : "It is not a string",
    fix: isText ? "Use a longer value" : "Put the value in quotes",
  });
  return false;
}

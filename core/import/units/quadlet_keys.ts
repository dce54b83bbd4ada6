import type { Writable, YamlNode } from "../../yaml/mod.ts";
import {
  imageVersion,
  itemsOf,
  type KeyImport,
  type KeyImports,
  type Service,
  textOf,
} from "../compose/mod.ts";
import { duration, literal, type Place, secretLabel } from "../draft/mod.ts";
import { parseDurationMs } from "../../base/mod.ts";
import { composeSpan } from "./words.ts";

/** Converters for quadlet keys that compose lacks or interprets differently. */
export const quadletKeys: KeyImports = {
  // Unlike in compose, a short image name is kept, because podman resolves it with the host's registry configuration.
  Image(it, value) {
    const place = it.set("image", it.text(value));
    imageVersion(it, value, place);
    return place;
  },

  // The image comes from a `.build` quadlet. The value is the equivalent `podman build` command.
  Build(it, value) {
    const command = textOf(value) ?? "";
    const place = it.set("image", /--tag (\S+)/.exec(command)![1]);
    it.set("pull", "never");
    it.say("decide", value, "the image is built by a quadlet of its own", {
      place,
      fix: `Build it on the hosts that run it: ${command}`,
    });
    return place;
  },

  Description(it, value) {
    it.node.description = textOf(value);
    return it.node.at("description");
  },

  EnvironmentFile(it, value) {
    const paths = itemsOf(value).map((item) => textOf(item)!);
    const place = it.set("environment_files", paths.map(literal));
    for (const path of paths) {
      it.say("differs", value, "is read on each host that runs it: it has to be there", {
        place,
        item: path,
      });
    }
    return place;
  },

  Secret(it, value) {
    let place: Place | undefined;
    for (const item of itemsOf(value)) place = secret(it, item);
    return place;
  },

  PodmanArgs: words((it) => it.node),
  OfPod: words((it) => it.outside),

  RestartSec(it, value) {
    const milliseconds = parseDurationMs(spanText(value));
    if (milliseconds !== undefined) return it.set("restart_delay", duration(milliseconds));
  },

  // `makePods()` has already added the container to its pod.
  Pod: (it) => it.node.at("requirements"),

  Replaces(it, value) {
    const place = it.set("replaces", it.text(value));
    it.say(
      "decide",
      value,
      "is stopped for good when the template first starts on its host",
      {
        place,
        item: textOf(value),
        fix: 'Leave "replaces" out where both are to run',
      },
    );
    return place;
  },
};

export function spanText(value: YamlNode): string {
  const text = composeSpan(textOf(value) ?? "");
  return /^\d+$/.test(text) ? `${text}s` : text;
}

function words(ownerOf: (it: Service) => Service["node"]): KeyImport {
  return (it, value) =>
    ownerOf(it).addArguments(...itemsOf(value).map((item): Writable => it.text(item)));
}

/** Converts a podman secret (`Secret=NAME,type=env,target=VARIABLE`) to a cluster secret. */
function secret(it: Service, item: YamlNode): Place {
  const [name, ...rest] = (textOf(item) ?? "").split(",");
  const options = new Map(
    rest.map((each) => [each.split("=")[0], each.slice(each.indexOf("=") + 1)]),
  );
  const label = secretLabel(name);
  const isValue = options.get("type") === "env";
  const variable = options.get("target") ?? name;
  const property = isValue ? "secret_values" : "secrets";
  const key = isValue ? variable : `${secretVariable(name)}_FILE`;
  it.node.map(property).set(key, label);
  const place = it.node.at("properties", property, key);
  const path = variable.startsWith("/") ? variable : `/run/secrets/${variable}`;
  if (!isValue && path !== `/run/secrets/${label}`) {
    it.say(
      "differs",
      item,
      `the secret is at /run/secrets/${label} in the container, no longer at ${path}`,
      { place },
    );
  }
  it.say("decide", item, `secret "${label}" has to be set`, {
    place,
    fix:
      `podman secret inspect --showsecret --format '{{.SecretData}}' ${name} | khutulun secret set ${label}`,
  });
  return place;
}

function secretVariable(name: string): string {
  return name.toUpperCase().replaceAll(/\W/g, "_");
}

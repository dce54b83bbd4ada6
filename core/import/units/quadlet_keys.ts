import type { Writable, YamlNode } from "../../yaml/mod.ts";
import {
  itemsOf,
  type KeyImport,
  type KeyImports,
  noteUnpinnedImage,
  type ServiceImport,
  textOf,
} from "../compose/mod.ts";
import { duration, literal, secretLabel, type TemplatePath } from "../draft/mod.ts";
import { parseDurationMs } from "../../base/mod.ts";
import { toComposeDuration } from "./words.ts";

/** Converters for quadlet keys that compose lacks or interprets differently. */
export const quadletKeys: KeyImports = {
  // Unlike in compose, a short image name is kept, because podman resolves it with the host's registry configuration.
  Image(service, value) {
    const place = service.set("image", service.text(value));
    noteUnpinnedImage(service, value, place);
    return place;
  },

  // The image comes from a `.build` quadlet. The value is the equivalent `podman build` command.
  Build(service, value) {
    const command = textOf(value) ?? "";
    const place = service.set("image", /--tag (\S+)/.exec(command)![1]);
    service.set("pull", "never");
    service.addNote("decide", value, "the image is built by a separate .build quadlet", {
      place,
      fix: `Build it on the hosts that run it: ${command}`,
    });
    return place;
  },

  Description(service, value) {
    service.node.description = textOf(value);
    return service.node.at("description");
  },

  EnvironmentFile(service, value) {
    const paths = itemsOf(value).map((item) => textOf(item)!);
    const place = service.set("environment_files", paths.map(literal));
    for (const path of paths) {
      service.addNote("differs", value, "must exist on every host that runs the service", {
        place,
        item: path,
      });
    }
    return place;
  },

  Secret(service, value) {
    let place: TemplatePath | undefined;
    for (const item of itemsOf(value)) place = secret(service, item);
    return place;
  },

  PodmanArgs: words((service) => service.node),
  OfPod: words((service) => service.networkOwner),

  RestartSec(service, value) {
    const milliseconds = parseDurationMs(spanText(value));
    if (milliseconds !== undefined) return service.set("restart_delay", duration(milliseconds));
  },

  // `makePods()` has already added the container to its pod.
  Pod: (service) => service.node.at("requirements"),

  Replaces(service, value) {
    const place = service.set("replaces", service.text(value));
    service.addNote(
      "decide",
      value,
      "is stopped permanently when the imported service first starts on its host",
      {
        place,
        item: textOf(value),
        fix: 'To run both, remove "replaces"',
      },
    );
    return place;
  },
};

function spanText(value: YamlNode): string {
  const text = toComposeDuration(textOf(value) ?? "");
  return /^\d+$/.test(text) ? `${text}s` : text;
}

function words(ownerOf: (service: ServiceImport) => ServiceImport["node"]): KeyImport {
  return (service, value) =>
    ownerOf(service).addArguments(...itemsOf(value).map((item): Writable => service.text(item)));
}

/** Converts a podman secret (`Secret=NAME,type=env,target=VARIABLE`) to a cluster secret. */
function secret(service: ServiceImport, item: YamlNode): TemplatePath {
  const [name, ...rest] = (textOf(item) ?? "").split(",");
  const options = new Map(
    rest.map((each) => [each.split("=")[0], each.slice(each.indexOf("=") + 1)]),
  );
  const label = secretLabel(name);
  const isValue = options.get("type") === "env";
  const variable = options.get("target") ?? name;
  const property = isValue ? "secret_values" : "secrets";
  const key = isValue ? variable : `${secretVariable(name)}_FILE`;
  service.node.map(property).set(key, label);
  const place = service.node.at("properties", property, key);
  const path = variable.startsWith("/") ? variable : `/run/secrets/${variable}`;
  if (!isValue && path !== `/run/secrets/${label}`) {
    service.addNote(
      "differs",
      item,
      `the secret is at /run/secrets/${label} in the container instead of ${path}`,
      { place },
    );
  }
  service.addNote("decide", item, `secret "${label}" has to be set`, {
    place,
    fix:
      `podman secret inspect --showsecret --format '{{.SecretData}}' ${name} | khutulun secret set ${label}`,
  });
  return place;
}

function secretVariable(name: string): string {
  return name.toUpperCase().replaceAll(/\W/g, "_");
}

import { exec, parseJson } from "../../plugin-pdk/assemblyscript/mod";

/** The result of inspecting a local image. */
export class ImageFacts {
  constructor(
    readonly id: string,
    /**
     * The paths that the image declares as volumes. Unless a directory is mounted there, their data is lost with the
     * container.
     */
    readonly volumes: string[],
  ) {}
}

/** Caches `podman image inspect`, so that each image is inspected once per call. */
export class ImageCache {
  private readonly known: Map<string, ImageFacts | null> = new Map();

  /** Returns `null` if the image is not on the host. */
  get(name: string): ImageFacts | null {
    if (!this.known.has(name)) this.known.set(name, inspect(name));
    return this.known.get(name);
  }
}

function inspect(name: string): ImageFacts | null {
  const format = "{{.Id}} {{json .Config.Volumes}}";
  const result = exec(["podman", "image", "inspect", "--format", format, name]);
  const blank = result.stdout.indexOf(" ");
  if (!result.isOk || blank < 0) return null;
  const declared = parseJson(result.stdout.substring(blank + 1).trim());
  const volumes: string[] = declared.isNull ? [] : declared.keys();
  return new ImageFacts(result.stdout.substring(0, blank), volumes);
}

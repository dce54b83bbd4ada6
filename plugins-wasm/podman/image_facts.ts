import { parseJson } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";

/** Podman's messages for an image that is not on the host, or whose name no image can have. */
export const noSuchImage = [
  "image not known",
  "no such image",
  "invalid reference format",
  "invalid format",
  "must be lowercase",
];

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
    if (!this.known.has(name)) this.inspect([name]);
    if (!this.known.has(name)) this.known.set(name, null);
    return this.known.get(name);
  }

  /** Inspects images with one command. If any image is missing, nothing is cached. */
  inspect(names: string[]): void {
    if (names.length == 0) return;
    const format = "{{.Id}} {{json .Config.Volumes}}";
    const result = probe(
      ["podman", "image", "inspect", "--format", format].concat(names),
      noSuchImage,
    );
    const lines = result.stdout.trim().split("\n");
    if (!result.isOk || lines.length != names.length) return;
    for (let i = 0; i < lines.length; i++) {
      const blank = lines[i].indexOf(" ");
      if (blank < 0) continue;
      const declared = parseJson(lines[i].substring(blank + 1));
      const volumes: string[] = declared.isNull ? [] : declared.keys();
      this.known.set(names[i], new ImageFacts(lines[i].substring(0, blank), volumes));
    }
  }
}

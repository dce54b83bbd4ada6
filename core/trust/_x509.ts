/** The X.509 library is loaded lazily, when the first certificate is created. */
let loading: Promise<typeof import("@peculiar/x509")> | undefined;

export function x509(): Promise<typeof import("@peculiar/x509")> {
  return loading ??= (async () => {
    await import("reflect-metadata"); // the X.509 library requires this polyfill
    return await import("@peculiar/x509");
  })();
}

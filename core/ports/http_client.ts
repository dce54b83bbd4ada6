/** An HTTP request. The response body is read as text, and the request fails if the body exceeds `bodyBytesMax`. */
export interface HttpRequest {
  readonly method: string;
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs: number;
  readonly bodyBytesMax: number;
  /** The lower-case names of the response headers to return. */
  readonly answerHeaders?: readonly string[];
}

/** A response with any status, or a short phrase that explains why the request failed. */
export type HttpAnswer =
  | {
    readonly status: number;
    readonly body: string;
    readonly headers?: Readonly<Record<string, string | undefined>>;
  }
  | { readonly failure: string };

/** A downloaded file, or a short phrase that explains why the download failed. */
export type Download = { readonly bytes: Uint8Array } | { readonly failure: string };

/**
 * A download that is stored on disk, because it may not fit in memory. The file is deleted when it is no longer
 * referenced.
 */
export interface LargeDownload {
  readonly sizeBytes: number;
  /** Reads up to `length` bytes at an offset. Returns fewer bytes at the end of the file. */
  readonly readPart: (offset: number, length: number) => Promise<Uint8Array>;
}

export interface DownloadLimits {
  readonly timeoutMs: number;
  readonly bytesMax: number;
}

/**
 * An HTTP client. It does not follow redirects, because permission to access one URL does not extend to the redirect's
 * target.
 */
export interface HttpClient {
  request(request: HttpRequest): Promise<HttpAnswer>;
}

import type { ApiError } from "../api/request.ts";
import { capitalize } from "../format/text.ts";
import { Problems } from "./problems.tsx";

/** The error page for a service, host or page that does not exist, was deleted or cannot be loaded. */
export function ErrorPage({ what, name, wasThere = false, error }: {
  what: string;
  name: string;
  wasThere?: boolean;
  error?: ApiError;
}) {
  const isUnknown = error === undefined || error.status === 404;
  return (
    <div class="page empty">
      <h1 tabIndex={-1}>
        {!isUnknown
          ? `Cannot load this ${what}`
          : wasThere
          ? `${capitalize(what)} ${name} no longer exists`
          : `${capitalize(what)} ${name} not found`}
      </h1>
      {isUnknown && !wasThere && <p>It may have been deleted, or the name may be misspelled.</p>}
      {!isUnknown && <Problems problems={error.problems} />}
      <p>
        <a class="button" href="/">View all services</a>
      </p>
    </div>
  );
}

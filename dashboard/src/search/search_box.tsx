import type { RefObject } from "preact";
import { useContext, useMemo, useRef, useState } from "preact/hooks";
import { request } from "../api/request.ts";
import type { ConnectionView, InstanceView } from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { withHostNames } from "../host_names.ts";
import { SearchIcon } from "../components/icons.tsx";
import { search, type SearchIndex, type SearchResult } from "./search.ts";

/** How long the fetched instances and connections are cached for further searches. */
const cacheMs = 20_000;
const emptyIndex: Omit<SearchIndex, "board"> = { instances: [], connections: [] };

/** The search box: finds services, hosts, ports and processes. */
export function SearchBox({ box }: { box: RefObject<HTMLInputElement | null> }) {
  const { board, navigate } = useContext(AppContext);
  const [more, setMore] = useState(emptyIndex);
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  const fetchedMs = useRef(-Infinity);
  const hits = useMemo(
    () =>
      board
        ? search(text, { board, ...more, instances: withHostNames(board, more.instances) })
        : [],
    [
      board,
      more,
      text,
    ],
  );
  const loadIndex = () => {
    if (performance.now() - fetchedMs.current < cacheMs) return;
    fetchedMs.current = performance.now();
    Promise.all([
      request<InstanceView[]>("/v1/instance"),
      request<ConnectionView[]>("/v1/connection"),
    ])
      .then(([instances, connections]) => setMore({ instances, connections }))
      // The connection banner reports an unreachable agent, and the search keeps its cached data.
      .catch(() => {});
  };
  const dismiss = () => {
    setText("");
    box.current?.blur();
  };
  const open = (hit?: SearchResult) => {
    if (!hit) return;
    dismiss();
    navigate(hit.to);
  };
  const press = (event: KeyboardEvent) => {
    const count = Math.max(1, hits.length);
    if (event.key === "ArrowDown") setAt((at + 1) % count);
    else if (event.key === "ArrowUp") setAt((at + count - 1) % count);
    else if (event.key === "Enter") open(hits[at]);
    else if (event.key === "Escape") dismiss();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  const isOpen = text.trim() !== "" && board !== undefined;
  return (
    <div class="find">
      <SearchIcon />
      <input
        ref={box}
        type="search"
        placeholder="Search services, hosts and ports"
        aria-label="Search"
        role="combobox"
        list={undefined}
        aria-expanded={isOpen}
        aria-controls="hits"
        aria-autocomplete="list"
        aria-activedescendant={isOpen && hits.length > 0 ? `hit-${at}` : undefined}
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={({ currentTarget }) => {
          loadIndex();
          setText(currentTarget.value);
          setAt(0);
        }}
        onBlur={() => setText("")}
        onKeyDown={press}
      />
      <kbd>/</kbd>
      {isOpen && <SearchResults results={hits} at={at} open={open} />}
    </div>
  );
}

function SearchResults(
  { results, at, open }: {
    results: readonly SearchResult[];
    at: number;
    open(hit: SearchResult): void;
  },
) {
  if (results.length === 0) {
    return (
      <p id="hits" class="hits nothing" role="status">
        No results. Search by name, port, address or PID.
      </p>
    );
  }
  return (
    <ul id="hits" class="hits" role="listbox" aria-label="Search results">
      {results.map((hit, index) => (
        <li
          key={`${hit.kind} ${hit.to}`}
          id={`hit-${index}`}
          role="option"
          aria-selected={index === at}
          // Use mousedown instead of click: the input's blur would close the list before the click fires.
          onMouseDown={(event) => {
            event.preventDefault();
            open(hit);
          }}
        >
          <small>{hit.kind}</small>
          <b>{hit.name}</b>
          <span>{hit.detail}</span>
        </li>
      ))}
    </ul>
  );
}

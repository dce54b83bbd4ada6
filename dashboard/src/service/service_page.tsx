import { useCallback, useContext, useEffect, useMemo, useState } from "preact/hooks";
import { affectsService } from "../api/cluster_events.ts";
import { statusPollMs, useQuery } from "../api/use_query.ts";
import { serviceApiUrl } from "../change/operations.ts";
import { affectedInstances } from "../change/plan_summary.ts";
import { serviceActions, ServicePanel } from "../change/service_panel.tsx";
import type {
  EventSummaryView,
  InstanceView,
  PlanView,
  ServiceDetail,
  ServiceRef,
} from "../api/types.ts";
import { AppContext } from "../app_context.ts";
import { withHostNames } from "../host_names.ts";
import { Age } from "../components/age.tsx";
import { StatusIcon } from "../components/status_icon.tsx";
import { ServiceName } from "../components/service_name.tsx";
import { ErrorPage } from "../components/error_page.tsx";
import { shouldRun, stateOfService } from "../states.ts";
import { EventList } from "../events/event_list.tsx";
import { formatCount, formatProcessCount } from "../format/numbers.ts";
import { ServiceActions } from "./actions.tsx";
import { portsOf, programsOf } from "./boxes.ts";
import { selectedInstance } from "./selection.ts";
import { Graph } from "./graph.tsx";
import { LogPage } from "./log_page.tsx";
import { InstanceDetails } from "./instance_details.tsx";
import { Outputs } from "./outputs.tsx";
import { ServiceCauses } from "./service_causes.tsx";
import { Sites } from "./sites.tsx";
import { Usage } from "./usage.tsx";
import { Releases } from "./releases.tsx";
import { Backups, Certificates, Jobs } from "./scheduled_work.tsx";

/** The service page: the dependency graph, the details of the selected instance, and the service's usage, jobs, releases, backups, certificates and events. */
export function ServicePage({ serviceRef }: { serviceRef: ServiceRef }) {
  const { value: service, error } = useQuery<ServiceDetail>(serviceApiUrl(serviceRef), {
    refetchOn: affectsService(serviceRef),
    pollMs: statusPollMs,
  });
  if (error && (error.isRejection || !service)) {
    return (
      <ErrorPage
        what="service"
        name={serviceRef.service}
        wasThere={service !== undefined}
        error={error}
      />
    );
  }
  return service ? <LoadedService service={service} /> : <div class="page" aria-busy="true" />;
}

const none: ReadonlySet<string> = new Set();

function LoadedService({ service }: { service: ServiceDetail }) {
  const { ref, connections } = service;
  const { board, route: { query }, setParams } = useContext(AppContext);
  const instances = useMemo(() => withHostNames(board, service.instances), [board?.hosts, service]);
  const [affected, setAffected] = useState(none);
  const programs = programsOf(instances);
  const selected = selectedInstance(programs, query);
  const action = query.get("do") ?? "";
  const isChanging = serviceActions.includes(action);
  const onPlans = useCallback(
    (plans: readonly PlanView[]) => setAffected(affectedInstances(plans)),
    [],
  );
  useEffect(() => isChanging ? undefined : setAffected(none), [isChanging]);
  const select = (instance: InstanceView) =>
    setParams({
      at: instance.id,
      on: instance.host,
      node: undefined,
      do: undefined,
      one: undefined,
    });
  return (
    <div class="page service">
      <Header service={service} programs={programs} />
      {query.has("log")
        ? <LogPage serviceRef={ref} programs={programs} selected={selected} />
        : (
          <div class="columns">
            <div class="main">
              <ServiceCauses causes={service.causes} />
              <div class="stage">
                <Graph
                  {...{ instances, connections, affected }}
                  selected={isChanging ? undefined : selected}
                  onSelect={select}
                />
              </div>
              <Usage serviceRef={ref} />
              {programs.some(({ isJob }) => isJob) && <Jobs serviceRef={ref} />}
              <Releases
                serviceRef={ref}
                mayBuild={programs.some(({ plugin }) => plugin === "podman")}
              />
              <Backups serviceRef={ref} />
              <Certificates serviceRef={ref} />
              <ServiceEvents serviceRef={ref} />
            </div>
            {isChanging
              ? (
                <ServicePanel
                  key={`${action} ${query.get("one")}`}
                  action={action}
                  serviceRef={ref}
                  one={query.get("one") ?? undefined}
                  onPlans={onPlans}
                />
              )
              : selected && (
                <InstanceDetails
                  instance={selected}
                  port={portsOf(instances, connections).get(selected.id)}
                  dependencies={connections.filter(({ source, target }) =>
                    source === selected.id &&
                    !instances.some(({ id, runs }) => id === target && !runs)
                  )}
                  isFirst={selected.state !== "ready" || query.has("at")}
                />
              )}
          </div>
        )}
    </div>
  );
}

function Header(
  { service, programs }: { service: ServiceDetail; programs: readonly InstanceView[] },
) {
  const wanted = programs.filter(shouldRun);
  const servers = wanted.filter(({ isJob }) => !isJob);
  const jobs = wanted.length - servers.length;
  const ready = servers.filter(({ state }) => state === "ready").length;
  const state = stateOfService(service, (found) => programs.some((each) => each.state === found));
  const isStopped = wanted.length === 0 && programs.length > 0;
  return (
    <header class="head">
      <div>
        <h1 tabIndex={-1}>
          <ServiceName serviceRef={service.ref} />
        </h1>
        <p class="summary">
          <span>
            <StatusIcon state={state} isNamed={false} />
            {service.phase === "degraded" && "degraded, "}
            {isStopped ? "stopped" : formatProcessCount(ready, servers.length)}
            {jobs > 0 && `, ${formatCount(jobs, "job")}`}
          </span>
          {service.held && (
            <span title={`Waiting: ${service.held.waiting.join(", ")}`}>
              update held{service.held.canaries.length > 0 &&
                `, new version on ${service.held.canaries.join(", ")}`}
            </span>
          )}
          <Sites urls={service.urls} />
          <Outputs service={service} />
          {service.changed && (
            <span>
              changed <Age at={service.changed} /> ago
            </span>
          )}
        </p>
      </div>
      <ServiceActions isStopped={isStopped} />
    </header>
  );
}

const eventsMax = 12;

function ServiceEvents({ serviceRef }: { serviceRef: ServiceRef }) {
  const query = new URLSearchParams({ ...serviceRef, limit: String(eventsMax) });
  const { value = [] } = useQuery<EventSummaryView[]>(`/v1/story?${query}`, {
    refetchOn: affectsService(serviceRef),
  });
  if (value.length === 0) return null;
  return (
    <section class="section">
      <h2>Events</h2>
      <EventList summaries={value} />
    </section>
  );
}

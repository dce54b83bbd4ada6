#!/bin/bash
# Runs keepalived for the floating address, and gives the address away if HAProxy on this host fails, is outdated or is about to stop.
#   floating.sh run      the main process
#   floating.sh clean    removes the address and the packet filter, even after a crash
#   floating.sh ask HOST prints the response of another front to the question whether it is current
# service.yaml sets the upper-case variables. The file HOSTS lists this host's address, then those of the other fronts.
set -u

run=/run/khutulun-floating
proxy_run=/run/khutulun-front
table=khutulun_floating
address=${ADDRESS%/*}
router_id=$((ROUTER_ID > 0 ? ROUTER_ID : (${address##*.} + 254) % 255 + 1))
check_seconds=0.5
check_timeout_seconds=2
failed_checks_max=3
# The agent renews the lease every 2 seconds. These ages and delays are numbers of checks.
current_age_max=7
# Longer than a restart of the agent, and shorter than the 10 seconds for which a stopping replica waits for this front.
holder_age_max=16
ask_interval=4
handover_interval=60

fail() {
  echo "$1" >&2
  exit 1
}

# Prints the interface that has an address, if any.
interface_of() {
  ip -o -4 address show to "$1/32" | awk '{ print $2; exit }'
}

has_address() {
  [ -n "$(interface_of "$address")" ]
}

# Waits without starting a process.
pause() {
  read -r -t "$1" -u "$idle" || true
}

# Peers are never removed: a host that is being drained would otherwise miss the advertisements before it has stopped,
# and take the address. keepalived needs at least one peer for unicast, so a single host lists the floating address.
write_instance() {
  tail -n +2 "$HOSTS" >> "$run/peers"
  sort -u -o "$run/peers" "$run/peers"
  cat > "$run/instance.new" << END
interface $own_interface
virtual_router_id $router_id
unicast_peer {
$(grep . "$run/peers" || echo "$address")
}
virtual_ipaddress {
  $ADDRESS dev $interface
}
END
  mv "$run/instance.new" "$run/instance.conf"
}

# keepalived would take the address from a host that does not send its advertisements here, because that host has not
# learned of this host yet, or because a firewall drops them. The counter runs after the firewall's rules.
wait_for_holder() {
  nft "table ip $table { chain heard { type filter hook input priority 200; meta l4proto 112 @th,8,8 $router_id counter; }; }" ||
    fail "Cannot create the nftables table $table"
  local checks=0
  while timeout "$check_timeout_seconds" bash -c ': < "/dev/tcp/$0/443"' "$address" 2> /dev/null; do
    [[ $(nft list chain ip "$table" heard) == *"packets 0 "* ]] || break
    ((is_stopping)) && exit 0
    if ((++checks % 60 == 30)); then
      echo "Another machine has $address, but sends no VRRP advertisements to this host." \
        "Choose a free address, or allow IP protocol 112 between the hosts" >&2
    fi
    pause "$check_seconds"
  done
  nft delete table ip "$table"
}

proxy_responds() {
  local status path=/
  ((outdated)) || path=/khutulun-current
  {
    printf 'HEAD %s HTTP/1.0\r\n\r\n' "$path" >&3 && read -r -t "$check_timeout_seconds" -u 3 status
  } 2> /dev/null 3<> /dev/tcp/127.0.0.1/80 && [[ $status == HTTP/* ]]
}

# With 1, keepalived releases the address and does not take it. stop_proxy.sh waits for this value.
set_fault() {
  [ "$1" != "$fault" ] || return 0
  fault=$1
  echo "$fault" > "$run/fault.new"
  mv "$run/fault.new" "$run/fault"
}

# With 1, keepalived lowers its priority.
set_outdated() {
  [ "$1" != "$outdated" ] || return 0
  outdated=$1
  echo "$outdated" > "$run/outdated.new"
  mv "$run/outdated.new" "$run/outdated"
}

# The agent creates the lease file only while HAProxy has loaded the latest sites.
check_lease() {
  if [ -e "$run/lease" ] && rm -f "$run/lease"; then
    lease_age=0 ask_delay=0
  else
    ((++lease_age))
  fi
  set_outdated $((lease_age > current_age_max))
}

# If this host is a trusted proxy, the other HAProxy may require the PROXY protocol.
ask() {
  local prefix status
  for prefix in '' 'PROXY UNKNOWN\r\n'; do
    {
      printf '%bHEAD /khutulun-standby HTTP/1.0\r\n\r\n' "$prefix" >&3 && read -r -u 3 status
    } 2> /dev/null 3<> "/dev/tcp/$1/80" && echo "$status" && return
  done
}

has_current_peer() {
  grep -q '^HTTP/1.. 204' < <(xargs -r -n 1 -P 0 timeout 1 bash "$SCRIPT" ask < "$run/peers" 2> /dev/null)
}

# A lower priority alone moves no address, because keepalived does not preempt. If no other front is current, the address stays.
yield_if_outdated() {
  ((ask_delay > 0 && ask_delay--))
  ((lease_age > holder_age_max && ask_delay == 0)) || return 0
  ask_delay=$ask_interval
  has_address && has_current_peer || return 0
  echo "The configuration of this front may be outdated, and another front is current"
  hand_over
  # The address returns if the other front does not take it.
  ask_delay=$handover_interval
}

# Whether a response is unacknowledged, or HAProxy has a connection to a replica, as it has for each request in progress.
has_requests() {
  ss -Htn state established src "$address" | awk '$2 > 0 { found = 1 } END { exit !found }' ||
    ss -Htne state established '( sport != :80 and sport != :443 )' | grep -qw "uid:$UID"
}

# Connections cannot follow the address to another host, so they must end before the address moves.
drain_connections() {
  # 1. Drop the first packet of new connections. Their clients send it again, and reach the next host.
  nft "table ip $table { chain hold { type filter hook input priority -200; ip daddr $address tcp dport { 80, 443 } tcp flags & (syn | ack) == syn drop; }; }"
  # 2. After a reload, HAProxy closes each open connection with its next response.
  [ -s "$proxy_run/pid" ] && kill -USR2 "$(< "$proxy_run/pid")"
  # 3. Wait for requests in progress. The first second is for connections that have not sent their request yet.
  local tenths
  for ((tenths = 0; tenths < HANDOVER_SECONDS * 10; tenths++)); do
    [ -n "$(ss -Htn state connected exclude time-wait src "$address")" ] || return 0
    ((tenths < 10)) || has_requests || break
    pause 0.1
  done
  # 4. Reset idle connections and WebSockets, so that their clients connect again at once.
  ss -HKt state established src "$address" '( sport = :80 or sport = :443 )' > /dev/null
}

hand_over() {
  if ((fault == 1)) || ! has_address; then
    set_fault 1
    return
  fi
  echo "Handing $address over to another host"
  drain_connections
  set_fault 1
  while has_address && kill -0 "$keepalived" 2> /dev/null; do pause 0.05; done
  nft delete table ip "$table"
}

run() {
  is_stopping=0 is_changed=0 fault= outdated= ask_delay=0
  trap 'is_stopping=1' TERM
  trap 'is_changed=1' HUP
  trap '' PIPE
  mkfifo "$run/idle"
  exec {idle}<> "$run/idle"

  if has_address || grep -qxF "$address" "$HOSTS"; then
    fail "$address is a host's own address. Choose a free address"
  fi
  own_interface=$(interface_of "$(head -n 1 "$HOSTS")")
  [ -n "$own_interface" ] || fail "No interface has this host's IPv4 address, $(head -n 1 "$HOSTS")"
  interface=${INTERFACE:-$(ip -o route get "$address" | sed -n 's/.* dev \([^ ]*\).*/\1/p')}
  [ -e "/sys/class/net/${interface:-/none}" ] ||
    fail "Cannot find the interface for $address. Set the input \"interface\""

  wait_for_holder
  write_instance
  # The age of an existing lease is unknown.
  rm -f "$run/lease"
  lease_age=$current_age_max
  check_lease
  if proxy_responds && [ ! -e "$proxy_run/stopping" ]; then set_fault 0; else set_fault 1; fi
  local pid_files=(--pid "$run/keepalived.pid" --vrrp_pid "$run/vrrp.pid")
  # A keepalived with BFD support creates this file even if BFD is unused.
  if [[ $(keepalived --help 2>&1) == *--bfd_pid* ]]; then pid_files+=(--bfd_pid "$run/bfd.pid"); fi
  keepalived --dont-fork --dont-respawn --log-console --no-syslog --vrrp --use-file "$CONFIG" "${pid_files[@]}" &
  keepalived=$!

  local failed_checks=0
  until ((is_stopping)); do
    kill -0 "$keepalived" 2> /dev/null || fail "keepalived has exited"
    # The signal would kill a keepalived that is still starting.
    if ((is_changed)) && [ -s "$run/vrrp.pid" ]; then
      is_changed=0
      write_instance
      kill -HUP "$keepalived"
    fi
    check_lease
    if [ -e "$proxy_run/stopping" ]; then
      hand_over
    elif proxy_responds; then
      failed_checks=0
      set_fault 0
      yield_if_outdated
    elif ((++failed_checks >= failed_checks_max)); then
      set_fault 1
    fi
    pause "$check_seconds"
  done
  hand_over
  kill "$keepalived"
  wait "$keepalived"
  return 0
}

clean() {
  nft "add table ip $table; delete table ip $table"
  # Without this file, keepalived has not run, and the address belongs to someone else.
  if [ -e "$run/instance.conf" ] && has_address; then
    local name with_prefix
    read -r _ name _ with_prefix _ < <(ip -o -4 address show to "$address/32")
    ip address delete "$with_prefix" dev "$name"
  fi
}

case $1 in
  run) run ;;
  clean) clean ;;
  ask) ask "$2" ;;
esac

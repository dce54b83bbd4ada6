name: firewall
version: 0.1.0
contract: 2
description: Allows the clients in a port's open_to, and blocks all others
commands:
  - observe: [nft, list, chains]
  - observe: [nft, list, tables]
  - observe: [nft, list, table, "/ip|ip6|inet/", "*"]
  - observe: [systemctl, is-active, --quiet, firewalld.service]
  - observe: [firewall-cmd, --list-all]
  - observe: [firewall-cmd, --permanent, --list-all]
  - observe: [firewall-cmd, --get-active-zones]
  - observe: [firewall-cmd, "/--zone=.+/", --list-all]
  - observe: [firewall-cmd, --permanent, "/--zone=.+/", --list-all]
  - observe: ["/ip6?tables/", -w, -S]
  - observe: [ufw, show, added]
  - change: [nft, "/add table inet khutulun\\..+/"]
  - change: [nft, delete, table, inet, "/khutulun\\.[\\w.\\/-]+/"]
  - observe: [firewall-offline-cmd, --version]
  - change: [firewall-cmd, "/--(add|remove)-(port|rich-rule)=.+/", "**"]
  - change: [firewall-cmd, --permanent, "/--(add|remove)-(port|rich-rule)=.+/", "**"]
  - change: [flock, /etc/firewalld, firewall-offline-cmd, "/--remove-(port|rich-rule)=.+/", "**"]
  - change: [
      flock,
      /etc/firewalld,
      firewall-offline-cmd,
      "/--zone=.+/",
      "/--remove-(port|rich-rule)=.+/",
      "**",
    ]
  - change: [firewall-cmd, "/--zone=.+/", "/--(add|remove)-(port|rich-rule)=.+/", "**"]
  - change: [firewall-cmd, --permanent, "/--zone=.+/", "/--(add|remove)-(port|rich-rule)=.+/", "**"]
  - change: [flock, /etc/ufw/before.rules, ufw, allow, "**"]
  - change: [flock, /etc/ufw/before.rules, ufw, delete, allow, "**"]
reads:
  - "{units}/{name}.service"
  - /etc/ufw/ufw.conf
calls: [systemd]
limits: { deadline: 30 s, memory: 32 MiB }
host_checks:
  checkDrift: { resources: "rule:nftables:", probe: [nft, list, tables] }

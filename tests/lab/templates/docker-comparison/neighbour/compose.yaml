services:
  other: { image: "base:1", networks: { default: { mac_address: "02:00:00:00:00:07" } } }
  pair: { image: "base:1", scale: 2, deploy: { replicas: 2 } }

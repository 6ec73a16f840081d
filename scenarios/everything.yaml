# yaml-language-server: $schema=./scenario.schema.json
name: everything
summary: Each seed draws a cluster, settings, faults and commands of its own; every guarantee must hold.
protocol: rooms
chaos: everything
# Seed 1 has no faults, and seeds 2 to 7 have one class each.
seed: 8

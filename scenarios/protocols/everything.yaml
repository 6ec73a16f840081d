# yaml-language-server: $schema=../scenario.schema.json
name: everything
summary: The plan, and random runs that draw their own cluster, settings and faults; every guarantee must hold.
protocol: raft-chat
chaos: everything
# For `tutti run`: the first drawn world that has all fault classes.
seed: 15

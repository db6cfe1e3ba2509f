# yaml-language-server: $schema=../../../../docs/schemas/drill.json
# A drill of your own: what is reported, what is the matter, hints, the right way and a wrong one (lab/training/drills/scenarios/ has more of them).
procedure: 5.1-standby
title: {en: A lamp has gone out}
ticket: {en: "Nobody complains. But a lamp in the server room that was green yesterday is dark."}
trouble: power-loss on passive
par: 4
hints:
  - {en: "Leave the working server alone. The dark one needs a new power supply, and then rejoins by itself."}
solution:
  - call: struck power-supply
wrong:
  - {at: other, do: crm_resource --cleanup}

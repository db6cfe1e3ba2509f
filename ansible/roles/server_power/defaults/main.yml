---
# Account on the BMC.
server_power_user: admin
# Seconds until the state must be reached.
server_power_timeout: 60
# Seconds within which the BMC must answer the first query.
server_power_answer_timeout: 30
# Whether "Off" shuts the operating system down, instead of cutting the power.
server_power_graceful: false

# The sample hospital. Its schema, its operations and all else are Python code, which plugins/ gives to the lab.
name: sample
owner: HIS
standby: true # a rehearsal starts the standby when it needs it

---
name: wards
version: "1.0"
profile: wards
flags:
  send_anonymous_usage_stats: false

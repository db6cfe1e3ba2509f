"""The health checks, and their views: `lab status`, `lab ready`, the steady state and the drills' status lights."""

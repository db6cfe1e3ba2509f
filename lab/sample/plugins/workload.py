"""The sample hospital's simulated clients."""

from lab.replica.workload.client_pool import WorkloadPlugin
from lab.sample.workload.client_pools import create_client_pools

PLUGIN = WorkloadPlugin(create_client_pools)

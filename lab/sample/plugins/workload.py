"""The sample hospital's simulated clients."""

from lab.sample.workload.client_pools import create_client_pools
from lab.workload.client_pool import WorkloadPlugin

PLUGIN = WorkloadPlugin(create_client_pools)

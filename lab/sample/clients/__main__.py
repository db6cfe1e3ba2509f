"""The workload process of the sample hospital."""

import asyncio

from lab.sample.clients.client_pools import create_client_pools
from lab.workload.clients import main

asyncio.run(main(create_client_pools))

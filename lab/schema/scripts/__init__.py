"""Read and run SQL scripts as the usual tools write them."""

"""Put a site on a replica: build its servers, load its schema, and start its application and clients."""

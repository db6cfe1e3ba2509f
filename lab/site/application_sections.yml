# How your application runs on the application servers (docs/how-to/application.md).
application:
  jar: his.jar
  # Write the names that your vendor's manual gives. These are Spring Boot's.
  environment:
    SERVER_PORT: ${PORT}
    SPRING_DATASOURCE_URL: ${DATABASE_URL}
    SPRING_DATASOURCE_USERNAME: ${DATABASE_USER}
    SPRING_DATASOURCE_PASSWORD: ${DATABASE_PASSWORD}
  # If it does not create its tables by itself, write false, and put its SQL into schema/.
  creates_schema: true
  start_timeout_s: 120
  # port: 8080                        # if it cannot be told to use ${PORT}
  # health: /actuator/health          # a page that answers 200 without a login
  # templates: [conf/db.properties]   # files in which the variables above are filled in
  # writable: [logs, /data/uploads]
  # logs: [logs/*.log]
  # packages: [default-jre-headless]  # from Debian 12; a jar or a war gets Java anyway

# The users of locustfile.py, which you add beside this file.
workload:
  users: 3
  # hosts: [his.example.org]          # production's names in the locustfile
  # kept: SELECT note FROM payments   # without it, the data are not checked

<!-- What standin/tests/wire/test_migration_tools.py fetches. Liquibase is under the Functional Source License.
     Later releases of Flyway's command line need a jar that Maven Central lacks. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>lab</groupId>
  <artifactId>migration-tools</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>com.oracle.database.jdbc</groupId><artifactId>ojdbc11</artifactId><version>23.26.4.0.0</version></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId><version>12.4.0</version></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-oracle</artifactId><version>12.4.0</version></dependency>
    <dependency>
      <groupId>org.flywaydb</groupId><artifactId>flyway-commandline</artifactId><version>12.4.0</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-reports</artifactId><version>12.4.0</version></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>3.3.1</version></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-toml</artifactId><version>3.3.1</version></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-xml</artifactId><version>3.3.1</version></dependency>
    <dependency><groupId>org.fusesource.jansi</groupId><artifactId>jansi</artifactId><version>2.4.3</version></dependency>
    <dependency><groupId>org.liquibase</groupId><artifactId>liquibase-core</artifactId><version>5.0.5</version></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
  </dependencies>
</project>

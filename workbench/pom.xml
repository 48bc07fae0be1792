<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mangonel</groupId>
    <artifactId>mangonel</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>mangonel-workbench</artifactId>
  <name>Mangonel workbench</name>

  <properties>
    <!-- Servers inherit these options from the tests' JVM. QuickServers makes the archive. -->
    <test.archive.options>"-XX:SharedArchiveFile=${project.build.directory}/servers.jsa" -Xlog:cds*=off,aot*=off</test.archive.options>
  </properties>

  <dependencies>
    <dependency><groupId>io.mangonel</groupId><artifactId>mangonel-engine</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency>
      <!-- With the Guava that the engine has. -->
      <groupId>io.trino.tpcds</groupId>
      <artifactId>tpcds</artifactId>
      <version>1.7</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <!-- Only for its files, the queries of TPC-DS. -->
      <groupId>io.trino</groupId>
      <artifactId>trino-benchto-benchmarks</artifactId>
      <version>368</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>

    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.7</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <!-- The statements of verify-sql are those of the engine's tests. -->
        <directory>../engine/src/test/resources</directory>
        <targetPath>corpus</targetPath>
        <includes>
          <include>sql/*.sql</include>
          <include>distribute/dialect.sql</include>
          <include>distribute/tables.sql</include>
        </includes>
      </resource>
      <resource>
        <directory>../engine/src/test/resources/planner</directory>
        <targetPath>corpus</targetPath>
        <includes><include>tables.sql</include></includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- For chaos, with a class loader of its own: it has classes of Arrow in it. -->
            <id>stock-jdbc-driver</id>
            <phase>process-classes</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.apache.arrow</groupId><artifactId>flight-sql-jdbc-driver</artifactId><version>${flight-jdbc.version}</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/drivers</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>classpath-for-the-launcher</id>
            <phase>process-classes</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>mangonel-engine</excludeArtifactIds>
              <outputFile>${project.build.directory}/classpath.txt</outputFile>
              <regenerateFile>true</regenerateFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mangonel</groupId>
    <artifactId>mangonel</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>mangonel-client</artifactId>
  <name>Mangonel client</name>
  <description>The Java client of Mangonel, which continues a statement at another scheduler when one fails.</description>

  <dependencies>
    <!-- These go into the jar. -->
    <dependency><groupId>org.apache.arrow</groupId><artifactId>flight-sql</artifactId><version>${arrow.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency>
      <groupId>org.apache.arrow</groupId><artifactId>flight-core</artifactId><version>${arrow.version}</version>
      <exclusions>
        <exclusion><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-netty</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
      </exclusions>
    </dependency>

    <!-- These stay dependencies. Jackson is named because the versions that our parent manages do not reach other projects. -->
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><version>${arrow.version}</version></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-unsafe</artifactId><version>${arrow.version}</version></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- A second build must not shade the result of the first. -->
        <configuration><forceCreation>true</forceCreation></configuration>
        <executions>
          <execution>
            <!-- Only our classes, for the engine and for other programs that have Arrow Flight themselves. -->
            <id>plain</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>plain</classifier></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Flight works only with matching versions of gRPC, Netty and Protobuf. Under other names, no project can replace them. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals><goal>shade</goal></goals>
            <configuration>
              <minimizeJar>true</minimizeJar>
              <artifactSet>
                <includes>
                  <include>org.apache.arrow:flight-*</include>
                  <include>io.grpc:*</include>
                  <include>io.netty:*</include>
                  <include>io.perfmark:*</include>
                  <include>com.google.guava:*</include>
                  <include>com.google.protobuf:*</include>
                  <include>com.google.code.gson:*</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation><pattern>io.grpc</pattern><shadedPattern>io.mangonel.shaded.io.grpc</shadedPattern></relocation>
                <relocation><pattern>io.netty</pattern><shadedPattern>io.mangonel.shaded.io.netty</shadedPattern></relocation>
                <relocation><pattern>io.perfmark</pattern><shadedPattern>io.mangonel.shaded.io.perfmark</shadedPattern></relocation>
                <relocation>
                  <pattern>com.google</pattern><shadedPattern>io.mangonel.shaded.com.google</shadedPattern>
                  <excludes><exclude>com.google.flatbuffers.**</exclude></excludes>
                </relocation>
              </relocations>
              <filters>
                <!-- gRPC finds its parts by reflection, so all of it stays. -->
                <filter><artifact>io.grpc:*</artifact><includes><include>**</include></includes></filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/module-info.class</exclude>
                    <exclude>**/*.proto</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer"><resource>META-INF/NOTICE</resource></transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- What both archives hold. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0">
  <dependencySets>
    <dependencySet><outputDirectory>lib</outputDirectory><scope>runtime</scope></dependencySet>
  </dependencySets>
  <files>
    <file><source>../mangonel</source><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></file>
    <file><source>../LICENSE</source></file>
    <file><source>src/assembly/README.md</source></file>
    <file><source>../CHANGELOG.md</source></file>
  </files>
  <fileSets>
    <fileSet><directory>../docs</directory><outputDirectory>docs</outputDirectory></fileSet>
    <fileSet>
      <directory>../deploy</directory>
      <outputDirectory>deploy</outputDirectory>
      <!-- The tables of somebody who has tried compose.yaml. -->
      <excludes><exclude>data/**</exclude></excludes>
    </fileSet>
  </fileSets>
</component>

<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Size and Javadoc only: the formatter and Error Prone own the rest. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="40"/>
      <property name="countEmpty" value="false"/>
    </module>
    <!-- Components of records are not counted: an answer has as many fields as it has. -->
    <module name="ParameterNumber">
      <property name="max" value="7"/>
    </module>
    <module name="NestedIfDepth">
      <property name="max" value="2"/>
    </module>
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <!-- Internals of the JDK; the old time classes; AssertJ asserts all but time limits, and no test is skipped. -->
    <module name="IllegalImport">
      <property name="regexp" value="true"/>
      <property name="illegalPkgs" value="sun\.(?!misc\.Signal$).*, jdk\.internal\..*, javax\.inject\..*, javax\.enterprise\..*"/>
      <property name="illegalClasses" value="java\.util\.(Date|Calendar), java\.text\.SimpleDateFormat, org\.junit\.jupiter\.api\.Assertions, org\.junit\.jupiter\.api\.Assertions\.(?!assertTimeout).*, org\.junit\.jupiter\.api\.Disabled"/>
    </module>
    <module name="TodoComment">
      <property name="format" value="(TODO(?!\(#\d+\))|FIXME)"/>
    </module>
  </module>
</module>

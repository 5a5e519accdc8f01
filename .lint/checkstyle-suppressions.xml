<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN"
    "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<suppressions>
  <!-- What SbeTool writes is not ours to format. -->
  <suppress files="[/\\]generated-sources[/\\]" checks=".*"/>

  <!-- Names and signatures there are RocketMQ's, so that porting an application is one search-and-replace. -->
  <suppress files="[/\\]io[/\\]perigee[/\\](client[/\\](producer|consumer)|common|remoting)[/\\]"
    checks="(Constant|LocalFinalVariable|LocalVariable|Member|Method|Package|Parameter|StaticVariable|Type)NameCheck$"/>
  <suppress files="[/\\]io[/\\]perigee[/\\](client[/\\](producer|consumer)|common|remoting)[/\\]"
    checks="ParameterNumberCheck$"/>

  <!-- One of getter and setter is documented. -->
  <suppress files="[/\\]io[/\\]perigee[/\\](client[/\\](producer|consumer|exception|hook)|common|remoting)[/\\]"
    checks="MissingJavadocMethodCheck$"/>
  <suppress files="[/\\]client[/\\]ClientConfig\.java$" checks="MissingJavadocMethodCheck$"/>

  <!-- Stands there as a user of RocketMQ wrote it. -->
  <suppress files="[/\\]example[/\\]simple[/\\]PushConsumer\.java$" checks=".*"/>

  <!-- Methods that only Perigee calls are documented where their names do not say enough. -->
  <suppress files="[/\\](core|faultlab|gateway|journal|perf|platform|process|protocol|server|simulation|transport|transport-aeron)[/\\]src[/\\]main[/\\]"
    checks="MissingJavadocMethodCheck$"/>
  <suppress files="[/\\]client[/\\]internal[/\\]" checks="MissingJavadocMethodCheck$"/>

  <!-- A comment may consist of tags alone. -->
  <suppress checks="SummaryJavadocCheck$" message="Summary javadoc is missing"/>

  <!-- Tests speak through their names. -->
  <suppress files="[/\\]src[/\\]test[/\\]"
    checks="(\.javadoc\.|HideUtilityClassConstructorCheck$)"/>

  <!-- JMH wants its benchmark classes open and its state in instance methods. -->
  <suppress files="[/\\]io[/\\]perigee[/\\]perf[/\\]jmh[/\\]" checks="(FinalClass|HideUtilityClassConstructor)Check$"/>
</suppressions>

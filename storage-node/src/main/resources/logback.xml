<configuration>
  <conversionRule conversionWord="escapedMessage" class="io.quorate.runtime.settings.EscapedLogMessage" />
  <!-- Else it would tell at each start that one of the appenders is not used. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener" />
  <variable name="line" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level [%thread] %logger{24} - %escapedMessage" />
  <!-- A storage node logs to standard output; what keeps it is the supervisor's affair. -->
  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>${line}</pattern>
    </encoder>
  </appender>
  <!-- The same lines, each after its priority as in sd-daemon(3). -->
  <appender name="journal" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>&lt;%replace(%replace(%replace(%level){'ERROR','3'}){'WARN','4'}){'[A-Z]+','6'}&gt;${line}</pattern>
    </encoder>
  </appender>
  <!-- With -Dquorate.log=json. -->
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder" />
  </appender>
  <!--
    JRaft tells each step of each replica, and each heartbeat that did not reach a node that is down, several times a
    second. Which peers are up is in the node's status; what is left here is what breaks a replica.
  -->
  <logger name="com.alipay.sofa" level="ERROR" />
  <logger name="com.alipay.sofa.jraft.core.Replicator" level="OFF" />
  <logger name="com.alipay.sofa.jraft.core.ReplicatorGroupImpl" level="OFF" />
  <logger name="com.alipay.sofa.jraft.rpc.impl.AbstractClientService" level="OFF" />
  <!-- It reports each reset connection as an error without a text. What that ends is logged by what used the connection. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF" />
  <!-- It warns that its optional properties file is missing. -->
  <logger name="com.password4j" level="ERROR" />
  <root level="INFO">
    <appender-ref ref="${quorate.log:-${quorate.log.default:-text}}" />
  </root>
</configuration>

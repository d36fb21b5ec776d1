<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Logback's default is DEBUG, too much for the output of a build. -->
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
  <logger name="io.distsync" level="INFO"/>
  <!-- The embedded broker warns at every start and stop, and clients warn about every failed connection. -->
  <logger name="org.apache.kafka.controller" level="ERROR"/>
  <logger name="org.apache.kafka.clients" level="ERROR"/>
  <!-- Tests provoke failed starts and check the exception instead of the log. -->
  <logger name="kafka.network.DataPlaneAcceptor" level="OFF"/>
  <logger name="kafka.server.BrokerServer" level="OFF"/>
</configuration>

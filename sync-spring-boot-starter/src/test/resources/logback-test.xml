<configuration>
  <!-- The tests of sync-core have a file of the same name, which Logback would report at every start. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
  <!-- Many tests provoke failed starts and proxies of final methods. -->
  <logger name="org.springframework.context" level="ERROR"/>
  <logger name="org.springframework.aop" level="ERROR"/>
  <logger name="io.distsync" level="WARN"/>
  <!-- The embedded broker warns at every start and stop, and clients warn about every failed connection. -->
  <logger name="org.apache.kafka.controller" level="ERROR"/>
  <logger name="org.apache.kafka.clients" level="ERROR"/>
</configuration>

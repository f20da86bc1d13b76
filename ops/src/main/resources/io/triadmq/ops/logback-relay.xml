<!-- Logging of triad outbox relay. Its supervisor collects stderr. -->
<configuration>
    <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder><charset>UTF-8</charset><pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} - %replace(%msg%n%ex){'[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069&amp;&amp;[^\t\n]]', '?'}%nopex</pattern></encoder>
    </appender>
    <logger name="io.triadmq.ops.outbox" level="INFO"/>
    <logger name="io.triadmq.client.jdbc" level="${triad.log.level:-INFO}"/>
    <!-- The relay reports their errors itself, and the driver's trace holds the login. -->
    <logger name="com.zaxxer.hikari" level="OFF"/>
    <logger name="io.triadmq.metrics.MetricsServer" level="OFF"/>
    <logger name="org.mariadb" level="OFF"/>
    <root level="${triad.log.level:-WARN}"><appender-ref ref="STDERR"/></root>
</configuration>

<!-- The examples print their results to stdout. Only warnings reach stderr. -->
<configuration>
    <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder><pattern>%-5level %logger{24} - %msg%n</pattern></encoder>
    </appender>
    <!-- Netty warns on a machine without a network card, which is harmless. -->
    <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
    <logger name="io.triadmq.shaded.io.netty.util.internal.MacAddressUtil" level="ERROR"/>
    <root level="WARN"><appender-ref ref="STDERR"/></root>
</configuration>

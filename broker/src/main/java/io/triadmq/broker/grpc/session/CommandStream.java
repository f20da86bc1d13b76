package io.triadmq.broker.grpc.session;

import apache.rocketmq.v2.TelemetryCommand;

/** The server's side of a Telemetry stream. Thread-safe; never blocks. */
public interface CommandStream {

    /** Drops the command if the stream has ended, or if the client has not read the earlier ones. */
    void push(TelemetryCommand command);

    /** Ends the stream. The SDKs differ in when they open a new one. */
    void end();
}

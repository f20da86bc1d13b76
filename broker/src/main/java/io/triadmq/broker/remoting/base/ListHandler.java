package io.triadmq.broker.remoting.base;

import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.Responder;

/** Handles a request for a list, and puts into the response only the rows and figures that the viewer may see. */
@FunctionalInterface
public interface ListHandler {
    /** @param viewer {@link Viewer#UNLIMITED} if the sender has the rights for the whole list */
    void list(Command request, Viewer viewer, Responder responder);
}

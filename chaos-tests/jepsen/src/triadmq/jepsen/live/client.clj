(ns triadmq.jepsen.live.client
  "The Jepsen client of all workloads: one producer and one consumer. Jepsen replaces a client after each :info."
  (:require [jepsen.client :as client]
            [triadmq.jepsen.live.consumer :as consumer]))

(defrecord Client [producer-kind producer consumer]
  client/Client
  ;; Jepsen also opens clients only to set up and tear down. The delay keeps those out of the consumer group.
  (open! [this test _node]
    (assoc this :producer ((:open producer-kind) test), :consumer (delay (consumer/open test))))

  (setup! [_ _test] nil)

  (invoke! [_ test op]
    (case (:f op)
      :send   ((:send producer-kind) producer op)
      :poll   (consumer/poll! @consumer op)
      :assign (consumer/assign! @consumer op)
      :commit (consumer/commit! @consumer op)
      :crash  (assoc op :type :info)))

  (teardown! [_ _test] nil)

  (close! [_ _test]
    (when (realized? consumer)
      (.close @consumer))
    (.close producer)))

(defn client
  "producer-kind is a producer of triadmq.jepsen.live.producer."
  [producer-kind]
  (->Client producer-kind nil nil))

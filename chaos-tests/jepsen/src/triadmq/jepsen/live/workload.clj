(ns triadmq.jepsen.live.workload
  "The workloads. Each returns :client, :generator, :final-generator, :checker and :sub-via, and may return :wrap-generator for
  the generator of the whole test. All use the operations and the checker of jepsen.tests.kafka, with one key for each queue."
  (:require [jepsen.checker :as checker]
            [jepsen.generator :as gen]
            [jepsen.history :as h]
            [jepsen.tests.kafka :as kafka]
            [triadmq.jepsen.live.client :as client]
            [triadmq.jepsen.live.cluster :as cluster]
            [triadmq.jepsen.live.producer :as producer]))

(def ^:private longest-burst 4)
(def ^:private poll {:f :poll, :value [[:poll]]})

(defn- burst
  "Turns a send into several to the same queue. Only sends that are in flight together can overtake each other."
  [op]
  (if (= :send (:f op))
    (let [[[_ k value]] (:value op)]
      (assoc op :value (mapv (fn [i] [:send k (+ (* value longest-burst) i)])
                             (range (inc (rand-int longest-burst))))))
    op))

(defn- paced
  "Limits the sends and polls to the rate. Adds about 2 offset commits each second, and replaces a client about every 15 s."
  [options generator]
  (gen/any (gen/stagger (/ (:rate options)) generator)
           (gen/stagger 1/2 (repeat {:f :commit}))
           (gen/stagger 15 (repeat {:f :crash}))))

(defn- reads-and-appends
  "Transactions of one step on a fixed set of keys. Elle's generator replaces a key after a random number of writes, and the new
  key would have no queue."
  []
  (map (fn [value]
         (let [k (long (rand-int cluster/queue-count))]
           {:f :txn, :value [(rand-nth [[:r k nil] [:append k value]])]}))
       (range)))

(defn- ordered-log
  "Built from the parts of kafka/workload. Consumers assign themselves queues, and at the end each reads all queues from the beginning."
  [options]
  (let [max-offsets (atom (sorted-map))]
    {:client          (client/client producer/pipelining)
     :sub-via         #{:assign}
     :checker         (kafka/checker)
     :generator       (->> (reads-and-appends)
                           kafka/txn-generator
                           kafka/tag-rw
                           (kafka/track-key-offsets max-offsets)
                           (kafka/interleave-subscribes {})
                           kafka/poll-unseen
                           (gen/map burst)
                           (paced options))
     ;; The final polls begin with a :crash. kafka/workload restarts them for each new process, so they would never get further.
     :final-generator (->> (kafka/final-polls max-offsets)
                           gen/each-thread
                           (gen/filter #(not= :debug-topic-partitions (:f %))))}))

(defn- single-sends []
  (map (fn [value] {:f :send, :value [[:send (long (rand-int cluster/queue-count)) value]]}) (range)))

(defn- note-progress
  "Keeps the set of polled values, and the set of acknowledged values that no poll has returned yet."
  [{:keys [polled] :as progress} op]
  (let [sent     (mapcat val (kafka/op-writes op))
        received (mapcat val (kafka/op-reads op))]
    (-> progress
        (update :polled into received)
        (update :unseen into (remove polled sent))
        (update :unseen #(apply disj % received)))))

(defn- tracking
  "Wraps a generator, and notes each successful operation in the atom."
  [progress generator]
  (reify gen/Generator
    (op [_ test context]
      (when-let [[op remaining] (gen/op generator test context)]
        [op (tracking progress remaining)]))
    (update [_ test context event]
      (when (= :ok (:type event))
        (swap! progress note-progress event))
      (tracking progress (gen/update generator test context event)))))

(defn- consumed-by-group
  "The clients form one consumer group, which must receive every acknowledged message. No consumer seeks to the beginning,
  because that would hide a message that the consumer group has skipped."
  [options producer-kind sends]
  (let [progress (atom {:polled #{}, :unseen #{}})]
    {:client          (client/client producer-kind)
     :sub-via         #{:subscribe}
     :checker         (kafka/checker)
     :wrap-generator  (partial tracking progress)
     :generator       (paced options (gen/mix [sends (repeat poll)]))
     ;; The last 10 s show messages that should not come, such as a rollback that a late check delivers.
     :final-generator (gen/stagger 1/20 [(fn [] (when (seq (:unseen @progress)) poll))
                                         (gen/time-limit 10 (repeat poll))])}))

(defn- consumer-groups [options]
  (consumed-by-group options producer/pipelining (map burst (single-sends))))

(defn- unconfirmed-commit? [{:keys [type f value]}]
  (and (= :ok type) (= :send f)
       (let [[[_ _ [offset]]] value] (nil? offset))))

(defn- separate-unconfirmed-commits
  "Gives each commit that the brokers did not confirm a process of its own. Its message enters the queue after a check, so the
  producer's later messages may come first."
  [history]
  (let [unused    (inc (reduce max 0 (filter integer? (map :process history))))
        processes (into {} (for [completion (filter unconfirmed-commit? history)
                                 op         [(h/invocation history completion) completion]]
                             [(:index op) (+ unused (:index completion))]))]
    (h/history (mapv #(assoc % :process (processes (:index %) (:process %))) history))))

(defn- transactions
  "One transaction in 3 rolls back, and the producer does not report one outcome in 5."
  [options]
  (let [sends (map #(assoc % :commit? (pos? (rand-int 3)), :report? (pos? (rand-int 5))) (single-sends))]
    (assoc (consumed-by-group options (producer/transactional) sends)
           :checker (reify checker/Checker
                      (check [_ test history check-options]
                        (checker/check (kafka/checker) test (separate-unconfirmed-commits history) check-options))))))

(def workloads
  {:log ordered-log, :groups consumer-groups, :transactions transactions})

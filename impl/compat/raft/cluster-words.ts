// Keeps the import path impl/consensus/raft/cluster-words working.
export { clusterCommands, clusterResults, type ClusterCommand, type ClusterResult, withCluster, isForCluster } from "../../kit/log/cluster-words.ts";

<pacemaker-result api-version="2.25" request="crm_mon -1 --output-as=xml">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2026-12-27 16:49:54 +08:00"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="dbserver-a" id="1" with_quorum="true" mixed_version="false"/>
    <last_update time="Sun Dec 27 16:49:54 2026"/>
    <last_change time="Sun Dec 27 16:49:36 2026" user="hacluster" client="crmd" origin="dbserver-a"/>
    <nodes_configured number="2"/>
    <resources_configured number="8" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="30000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="dbserver-a" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="3" type="member"/>
    <node name="dbserver-b" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="5" type="member"/>
  </nodes>
  <resources>
    <resource id="fence-dbserver-a" resource_agent="stonith:fence_lab_bmc" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="dbserver-b" id="2" cached="true"/>
    </resource>
    <resource id="fence-dbserver-b" resource_agent="stonith:fence_lab_bmc" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="dbserver-a" id="1" cached="true"/>
    </resource>
    <resource id="fence-storage" resource_agent="stonith:fence_lab_storage" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="dbserver-a" id="1" cached="true"/>
    </resource>
    <clone id="service-check-everywhere" multi_state="false" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="service-check" resource_agent="ocf:lab:service_check" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="dbserver-a" id="1" cached="true"/>
      </resource>
      <resource id="service-check" resource_agent="ocf:lab:service_check" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="dbserver-b" id="2" cached="true"/>
      </resource>
    </clone>
    <group id="g-db" number_resources="3" managed="true" disabled="false">
      <resource id="storage" resource_agent="ocf:lab:storage" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="dbserver-b" id="2" cached="true"/>
      </resource>
      <resource id="database" resource_agent="ocf:lab:database" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="dbserver-b" id="2" cached="true"/>
      </resource>
      <resource id="vip" resource_agent="ocf:heartbeat:IPaddr2" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="dbserver-b" id="2" cached="true"/>
      </resource>
    </group>
  </resources>
  <node_attributes>
    <node name="dbserver-a">
      <attribute name="reach" value="1"/>
    </node>
    <node name="dbserver-b">
      <attribute name="reach" value="1"/>
    </node>
  </node_attributes>
  <node_history>
    <node name="dbserver-b">
      <resource_history id="storage"><operation_history task="monitor" interval="5000ms"/></resource_history>
      <resource_history id="database">
        <operation_history task="start"/>
        <operation_history task="monitor" interval="10000ms"/>
        <operation_history task="monitor" interval="1000ms"/>
      </resource_history>
      <resource_history id="vip"><operation_history task="monitor" interval="5000ms"/></resource_history>
    </node>
  </node_history>
  <bans>
    <ban id="fence-dbserver-b-elsewhere" resource="fence-dbserver-b" node="dbserver-b" weight="-1000000" promoted-only="false" master_only="false"/>
    <ban id="fence-dbserver-a-elsewhere" resource="fence-dbserver-a" node="dbserver-a" weight="-1000000" promoted-only="false" master_only="false"/>
  </bans>
  <status code="0" message="OK"/>
</pacemaker-result>

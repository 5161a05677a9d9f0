# error: plan_name_latest.bad.yaml:2:7: name: "latest" is reserved for the store's link to the latest run; choose another name
name: latest

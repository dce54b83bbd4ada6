use super::{Answer, Host, Item, Plan, Plugin, Request, Response, kernel};

/// The newest contract version that this kit supports.
const NEWEST_CONTRACT: i64 = 2;

/// Handles the current plugin call.
pub fn serve<P: Plugin>() -> i32 {
    std::panic::set_hook(Box::new(|why| kernel::end_with(&why.to_string().replace('\n', " "))));
    let request: Request = kernel::input();
    if request.contract > NEWEST_CONTRACT {
        panic!("the kit supports contracts up to {NEWEST_CONTRACT}, but the manifest has {}", request.contract);
    }
    let items = match request.verb.as_str() {
        "reconcile" | "observe" | "remove" => answer::<P>(&request),
        _ => request.items.iter().filter_map(|item| P::other(&request, item).map(|it| about(item, it))).collect(),
    };
    kernel::output(Response { items });
    0
}

fn answer<P: Plugin>(request: &Request) -> Vec<Answer> {
    let seen = P::look_all(&Host(request.host.clone()), &request.items);
    let answer = |(item, seen): (&Item, &P::Seen)| {
        let plan = Plan { item: item.id.clone(), keys: Default::default() };
        let mut answer = if request.verb == "remove" {
            P::remove(item, seen, &plan);
            Answer { phase: Some("absent".into()), ..Answer::default() }
        } else {
            P::tell(item, seen)
        };
        if request.verb == "reconcile" {
            P::make(item, seen, &plan);
        }
        answer.owned.get_or_insert_with(Vec::new);
        about(item, answer)
    };
    request.items.iter().zip(&seen).map(answer).collect()
}

fn about(item: &Item, answer: Answer) -> Answer {
    Answer { id: item.id.clone(), ..answer }
}
